package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.listener.json.InvalidRequestException;
import dev.quoin.kv.listener.json.JsonFields;
import dev.quoin.kv.listener.json.JsonInput;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.text.Login;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Credentials;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;

/**
 * Parses the JSON-lines requests {@code Set}, {@code Get}, {@code Remove}, {@code Scan}, {@code
 * Incr}, {@code Append}, {@code Expire}, {@code Expiry} and {@code Login} into steps.
 */
final class JsonRequests {
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String PREFIX = "prefix";
  private static final String NAME = "name";
  private static final String PASSWORD = "password";
  private static final String FORM = "{\"Get\":{\"key\":…}}";

  /** Enough for the longest token. */
  private static final int MAX_CREDENTIAL_BYTES = 16 << 10;

  private final ConnectionContext connection;
  private final String defaultKeyspace;

  JsonRequests(ConnectionContext connection) {
    this.connection = connection;
    this.defaultKeyspace = connection.defaultKeyspace();
  }

  /**
   * Parses one line.
   *
   * @throws JacksonException if the line is not valid JSON
   * @throws InvalidRequestException if the line is valid JSON but not a valid request
   */
  Step read(byte[] line) throws InvalidRequestException {
    try (JsonInput json = JsonText.parser(line)) {
      try {
        return read(json);
      } catch (InvalidRequestException e) {
        while (json.nextToken() != null) {
          // Parse to the end, so that a syntax error takes precedence over this exception.
        }
        throw e;
      }
    }
  }

  private Step read(JsonInput json) throws InvalidRequestException {
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw new InvalidRequestException("a request must be a JSON object such as " + FORM);
    }
    if (json.nextToken() != JsonToken.PROPERTY_NAME) {
      throw new InvalidRequestException("the request is empty; send an object such as " + FORM);
    }
    String operation = json.currentName();
    json.nextToken();
    Step step = read(json, operation);
    if (json.nextToken() != JsonToken.END_OBJECT || json.nextToken() != null) {
      throw new InvalidRequestException("a line must contain only one request");
    }
    return step;
  }

  private Step read(JsonInput json, String operation) throws InvalidRequestException {
    return switch (operation) {
      case "Set" -> set(fields(json, operation, KEY, VALUE, JsonFields.TTL, JsonFields.ACK));
      case "Get" -> get(fields(json, operation, KEY));
      case "Remove" -> remove(fields(json, operation, KEY, JsonFields.ACK));
      case "Scan" -> scan(fields(json, operation, PREFIX, JsonFields.LIMIT));
      case "Incr" -> {
        JsonFields fields = fields(json, operation, KEY, JsonFields.BY);
        yield count(fields, new Edit.Increment(fields.by()));
      }
      case "Append" -> {
        JsonFields fields = fields(json, operation, KEY, VALUE);
        yield count(fields, new Edit.Append(fields.bytes(VALUE)));
      }
      case "Expire" -> expire(fields(json, operation, KEY, JsonFields.TTL));
      case "Expiry" -> expiry(fields(json, operation, KEY));
      case "Login" -> login(JsonFields.read(json, operation, List.of(NAME, PASSWORD)));
      default ->
          throw new InvalidRequestException(
              "unknown request \""
                  + operation
                  + "\" (expected: Set, Get, Remove, Scan, Incr, Append, Expire, Expiry, Login)");
    };
  }

  private Step login(JsonFields fields) throws InvalidRequestException {
    return new Login(
        connection,
        new Credentials(credential(fields, NAME), credential(fields, PASSWORD)),
        (response, out) -> {
          if (response instanceof Response.Failed failed) {
            JsonReplies.error(out, failed);
          } else {
            JsonReplies.done(out);
          }
        });
  }

  private static String credential(JsonFields fields, String name) throws InvalidRequestException {
    Bytes text = fields.bytes(name);
    if (text.length() > MAX_CREDENTIAL_BYTES) {
      throw new InvalidRequestException(
          "field \"" + name + "\" exceeds the limit of " + MAX_CREDENTIAL_BYTES + " bytes");
    }
    return text.toUtf8();
  }

  private static JsonFields fields(JsonInput json, String operation, String... names)
      throws InvalidRequestException {
    List<String> allowed = new ArrayList<>(List.of(names));
    allowed.add(JsonFields.KEYSPACE);
    return JsonFields.read(json, operation, allowed);
  }

  private Step set(JsonFields fields) throws InvalidRequestException {
    PutOptions options = PutOptions.ALWAYS.expires(fields.expiry());
    Acknowledgement ack = fields.acknowledgement();
    return new JsonCall<>(
        new Request.Put(
            fields.keyspace(defaultKeyspace),
            fields.bytes(KEY),
            fields.bytes(VALUE),
            ack == null ? options : options.acknowledged(ack)),
        Response.Written.class,
        (written, out) -> JsonReplies.done(out));
  }

  private Step get(JsonFields fields) throws InvalidRequestException {
    return new JsonCall<>(
        new Request.Get(fields.keyspace(defaultKeyspace), fields.bytes(KEY), ReadOptions.DEFAULT),
        Response.Found.class,
        (found, out) -> {
          Entry entry = found.entry();
          if (entry == null) {
            JsonReplies.done(out);
          } else {
            JsonReplies.value(out, entry.value());
          }
        });
  }

  /** Returns a step that applies an edit and replies with the new number or value length. */
  private Step count(JsonFields fields, Edit edit) throws InvalidRequestException {
    return new JsonCall<>(
        new Request.Update(fields.keyspace(defaultKeyspace), fields.bytes(KEY), edit),
        Response.Updated.class,
        (updated, out) -> JsonReplies.number(out, updated.number()));
  }

  private Step expire(JsonFields fields) throws InvalidRequestException {
    Edit edit = new Edit.Expire(fields.expiry(), Edit.When.ALWAYS);
    return new JsonCall<>(
        new Request.Update(fields.keyspace(defaultKeyspace), fields.bytes(KEY), edit),
        Response.Updated.class,
        (updated, out) -> doneIf(updated.version() != null, out));
  }

  private Step expiry(JsonFields fields) throws InvalidRequestException {
    return new JsonCall<>(
        new Request.GetExpiry(
            fields.keyspace(defaultKeyspace), fields.bytes(KEY), ReadOptions.DEFAULT),
        Response.Lifetime.class,
        (found, out) -> {
          if (found.expiresAtMillis() == 0) {
            doneIf(found.exists(), out);
          } else {
            String moment = Instant.ofEpochMilli(found.expiresAtMillis()).toString();
            JsonReplies.value(out, Bytes.utf8(moment));
          }
        });
  }

  private Step remove(JsonFields fields) throws InvalidRequestException {
    Acknowledgement ack = fields.acknowledgement();
    return new JsonCall<>(
        new Request.Delete(
            fields.keyspace(defaultKeyspace),
            fields.bytes(KEY),
            ack == null ? DeleteOptions.ALWAYS : DeleteOptions.ALWAYS.acknowledged(ack)),
        Response.Counted.class,
        (counted, out) -> doneIf(counted.count() != 0, out));
  }

  private static void doneIf(boolean wasThere, ByteBuf out) {
    if (wasThere) {
      JsonReplies.done(out);
    } else {
      JsonReplies.error(out, "Key not found");
    }
  }

  private Step scan(JsonFields fields) {
    return JsonScan.of(
        fields.keyspace(defaultKeyspace),
        Scan.prefix(fields.bytesOrNone(PREFIX)).limit(fields.limit()));
  }

  /**
   * A step that sends one request and writes one reply. A failure or a response of the wrong type
   * is written as an error.
   */
  private record JsonCall<R extends Response>(
      Request request, Class<R> expected, BiConsumer<R, ByteBuf> reply) implements Step.Call {
    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      if (expected.isInstance(response)) {
        reply.accept(expected.cast(response), out);
      } else {
        JsonReplies.error(out, response);
      }
      return null;
    }
  }

  /**
   * A paged scan. The next page is requested only while the client keeps up with the reply, so
   * memory use is bounded for a keyspace of any size. Each page is read at a single point in time.
   *
   * @param scan the remainder of the scan
   * @param begun whether part of the reply has been written
   */
  private record JsonScan(String keyspace, Scan scan, boolean begun) implements Step.Call {
    /** The page size, which bounds the memory that a scan uses. */
    private static final int PAGE_BYTES = 256 << 10;

    static JsonScan of(String keyspace, Scan scan) {
      return new JsonScan(keyspace, scan.pageBytes(PAGE_BYTES), false);
    }

    @Override
    public Request request() {
      return new Request.Scan(keyspace, scan, 1);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      if (response instanceof Response.Page page) {
        return written(page, out);
      }
      if (begun) {
        JsonReplies.endEntries(out, response);
      } else {
        JsonReplies.error(out, response);
      }
      return null;
    }

    private @Nullable Step written(Response.Page page, ByteBuf out) {
      if (!begun) {
        JsonReplies.beginEntries(out);
      }
      List<Entry> entries = page.entries();
      JsonReplies.entries(out, entries, begun);
      Scan rest =
          page.more() && !entries.isEmpty()
              ? scan.after(entries.getLast().key(), entries.size())
              : null;
      if (rest == null) {
        JsonReplies.endEntries(out);
        return null;
      }
      return new JsonScan(keyspace, rest, true);
    }
  }
}
