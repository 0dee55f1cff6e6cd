package dev.quoin.kv.transport.netty.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.json.JsonFields;
import dev.quoin.kv.netty.json.JsonRefusal;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.Login;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Credentials;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What can be asked: {@code {"Set":{…}}}, {@code Get}, {@code Remove}, {@code Scan}, {@code Incr},
 * {@code Append}, {@code Expire}, {@code Expiry} and {@code Login}.
 */
final class JsonRequests {
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String PREFIX = "prefix";
  private static final String NAME = "name";
  private static final String PASSWORD = "password";
  private static final String FORM = "{\"Get\":{\"key\":…}}";

  private final ConnectionContext connection;
  private final String defaultKeyspace;

  JsonRequests(ConnectionContext connection) {
    this.connection = connection;
    this.defaultKeyspace = connection.defaultKeyspace();
  }

  /**
   * Reads a line.
   *
   * @throws IOException if it is not JSON
   * @throws JsonRefusal if it is JSON and no request
   */
  Step read(byte[] line) throws IOException, JsonRefusal {
    try (JsonParser json = JsonText.parser(line)) {
      try {
        return read(json);
      } catch (JsonRefusal e) {
        while (json.nextToken() != null) {
          // Only what is JSON to its end is refused as a request.
        }
        throw e;
      }
    }
  }

  private Step read(JsonParser json) throws IOException, JsonRefusal {
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw new JsonRefusal("no object (expected: " + FORM + ")");
    }
    if (json.nextToken() != JsonToken.FIELD_NAME) {
      throw new JsonRefusal("an empty object (expected: " + FORM + ")");
    }
    String verb = json.currentName();
    json.nextToken();
    Step step = read(json, verb);
    if (json.nextToken() != JsonToken.END_OBJECT || json.nextToken() != null) {
      throw new JsonRefusal("more than one request (expected: one per line)");
    }
    return step;
  }

  private Step read(JsonParser json, String verb) throws IOException, JsonRefusal {
    return switch (verb) {
      case "Set" -> set(fields(json, verb, KEY, VALUE, JsonFields.TTL, JsonFields.ACK));
      case "Get" -> get(fields(json, verb, KEY));
      case "Remove" -> remove(fields(json, verb, KEY, JsonFields.ACK));
      case "Scan" -> scan(fields(json, verb, PREFIX, JsonFields.LIMIT));
      case "Incr" -> {
        JsonFields fields = fields(json, verb, KEY, JsonFields.BY);
        yield count(fields, new Edit.Increment(fields.by()));
      }
      case "Append" -> {
        JsonFields fields = fields(json, verb, KEY, VALUE);
        yield count(fields, new Edit.Append(fields.bytes(VALUE)));
      }
      case "Expire" -> expire(fields(json, verb, KEY, JsonFields.TTL));
      case "Expiry" -> expiry(fields(json, verb, KEY));
      case "Login" -> login(JsonFields.read(json, verb, List.of(NAME, PASSWORD)));
      default ->
          throw new JsonRefusal(
              "unknown request \""
                  + verb
                  + "\" (expected: Set, Get, Remove, Scan, Incr, Append, Expire, Expiry, Login)");
    };
  }

  private Step login(JsonFields fields) throws JsonRefusal {
    return new Login(
        connection,
        new Credentials(fields.bytes(NAME).toUtf8(), fields.bytes(PASSWORD).toUtf8()),
        (response, out) -> {
          if (response instanceof Response.Failed failed) {
            JsonReplies.error(out, failed);
          } else {
            JsonReplies.done(out);
          }
        });
  }

  private static JsonFields fields(JsonParser json, String verb, String... names)
      throws IOException, JsonRefusal {
    List<String> allowed = new ArrayList<>(List.of(names));
    allowed.add(JsonFields.KEYSPACE);
    return JsonFields.read(json, verb, allowed);
  }

  private Step set(JsonFields fields) throws JsonRefusal {
    PutOptions options = PutOptions.ALWAYS.expires(fields.expiry());
    Acknowledgement by = fields.acknowledgement();
    return new JsonAsk<>(
        new Request.Put(
            fields.keyspace(defaultKeyspace),
            fields.bytes(KEY),
            fields.bytes(VALUE),
            by == null ? options : options.acknowledged(by)),
        Response.Written.class,
        (written, out) -> JsonReplies.done(out));
  }

  private Step get(JsonFields fields) throws JsonRefusal {
    return new JsonAsk<>(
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

  /** Changes an entry and replies with the sum, or with the length of the value. */
  private Step count(JsonFields fields, Edit edit) throws JsonRefusal {
    return new JsonAsk<>(
        new Request.Update(fields.keyspace(defaultKeyspace), fields.bytes(KEY), edit),
        Response.Updated.class,
        (updated, out) -> JsonReplies.number(out, updated.number()));
  }

  private Step expire(JsonFields fields) throws JsonRefusal {
    Edit edit = new Edit.Expire(fields.expiry(), Edit.When.ALWAYS);
    return new JsonAsk<>(
        new Request.Update(fields.keyspace(defaultKeyspace), fields.bytes(KEY), edit),
        Response.Updated.class,
        (updated, out) -> doneIf(updated.version() != null, out));
  }

  private Step expiry(JsonFields fields) throws JsonRefusal {
    return new JsonAsk<>(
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

  private Step remove(JsonFields fields) throws JsonRefusal {
    Acknowledgement by = fields.acknowledgement();
    return new JsonAsk<>(
        new Request.Delete(
            fields.keyspace(defaultKeyspace),
            fields.bytes(KEY),
            by == null ? DeleteOptions.ALWAYS : DeleteOptions.ALWAYS.acknowledged(by)),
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
}
