package dev.quoin.kv.resp.command;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Commands on whole values: GET, MGET, MSET, MSETNX, STRLEN, GETDEL and LCS. */
final class StringCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("GET", 2, "readonly", Keys.ONE, "Returns the value of a key.", StringCommands::get),
          of("MGET", -2, "readonly", Keys.ALL, "Returns the values of keys.", StringCommands::mget),
          of(
              "MSET",
              -3,
              "write",
              Keys.PAIRS,
              "Sets several keys atomically.",
              StringCommands::mset),
          of(
              "STRLEN",
              2,
              "readonly",
              Keys.ONE,
              "Returns the length of a value.",
              StringCommands::strlen),
          of(
              "GETDEL",
              2,
              "write",
              Keys.ONE,
              "Deletes a key and returns its value.",
              StringCommands::getDel),
          of(
              "MSETNX",
              -3,
              "write",
              Keys.PAIRS,
              "Sets several keys if none of them exists.",
              MsetNx::start),
          of(
              "LCS",
              -3,
              "readonly",
              new Keys(1, 2, 1),
              "Finds the longest common subsequence.",
              Lcs::start));

  private static final Step.Reply OK = RespWriter::ok;

  private StringCommands() {}

  private static RespCommand of(
      String name, int arity, String kind, Keys keys, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, kind, keys, "string", summary, body);
  }

  private static Step get(RespArguments arguments, RespSession session) {
    return read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> RespWriter.bulkOrNull(out, session, entry == null ? null : entry.value()));
  }

  private static Step strlen(RespArguments arguments, RespSession session) {
    return read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> RespWriter.integer(out, entry == null ? 0 : entry.value().length()));
  }

  interface OnEntry {
    void found(@Nullable Entry entry, ByteBuf out);
  }

  /** Returns a step that reads a string, and replies {@code WRONGTYPE} if it finds a hash. */
  static Step read(String keyspace, Bytes key, OnEntry then) {
    return readAny(
        keyspace,
        key,
        (entry, out) -> {
          if (entry != null && Hash.isHash(entry.value())) {
            RespWriter.error(out, RespErrors.WRONG_TYPE);
          } else {
            then.found(entry, out);
          }
        });
  }

  /** Returns a step that reads a value of any type. */
  static Step readAny(String keyspace, Bytes key, OnEntry then) {
    return new RespCall<>(
        new Request.Get(keyspace, key, ReadOptions.DEFAULT),
        Response.Found.class,
        (found, out) -> {
          then.found(found.entry(), out);
          return null;
        });
  }

  /** Returns a rewrite of the command's key, which must hold a string before and afterwards. */
  static Step rewrite(RespArguments arguments, RespSession session, Rewrite.Change change) {
    return new Rewrite(session.rewrites, session.keyspace(), arguments.bytes(1), onString(change));
  }

  static Rewrite.Change onString(Rewrite.Change change) {
    return found -> {
      if (Hash.isHash(found)) {
        throw new CommandException(RespErrors.WRONG_TYPE);
      }
      Decision decision = change.of(found);
      if (Hash.isHash(decision.value())) {
        throw new CommandException(Hash.RESERVED);
      }
      return decision;
    };
  }

  private static Step getDel(RespArguments arguments, RespSession session) {
    return rewrite(
        arguments,
        session,
        found -> {
          Step.Reply reply = out -> RespWriter.bulkOrNull(out, session, found);
          return found == null ? Decision.leave(reply) : Decision.delete(reply);
        });
  }

  private static Step mset(RespArguments arguments, RespSession session) {
    if (arguments.count() % 2 == 0) {
      return RespErrors.wrongArity("mset");
    }
    Batch.Builder batch = Batch.builder();
    for (int i = 1; i < arguments.count(); i += 2) {
      batch.put(arguments.bytes(i), Hash.checkString(arguments.bytes(i + 1)));
    }
    // A batch is cheaper than a transaction, and only the node knows the keyspace's routes. Metrics
    // and the audit log record a refused batch as a failure, so a connection does not repeat it.
    Request.Batch request = new Request.Batch(session.keyspace(), batch.build());
    if (request.keyspace().equals(session.routedKeyspace)) {
      return acrossRoutes(request, session);
    }
    return new RespCall<>(
        request,
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Failed failed
              && failed.code() == ErrorCode.CROSS_SHARD) {
            return acrossRoutes(request, session);
          }
          return response instanceof Response.Written
              ? OK
              : RespErrors.reply(RespErrors.of(response));
        });
  }

  private static Step acrossRoutes(Request.Batch request, RespSession session) {
    session.routedKeyspace = null;
    List<Request> puts =
        request.batch().writes().stream()
            .map(Batch.Put.class::cast)
            .<Request>map(put ->
                new Request.Put(request.keyspace(), put.key(), put.value(), PutOptions.ALWAYS))
            .toList();
    return RespCall.transact(
        new Request.Transact(List.of(), puts, List.of()),
        () ->
            RespErrors.reply(
                "CROSSSLOT the keys have different routes, and keyspace "
                    + request.keyspace()
                    + " does not support transactions; set the keys one by one"),
        (done, out) -> {
          session.routedKeyspace = request.keyspace();
          return OK;
        });
  }

  private static Step mget(RespArguments arguments, RespSession session) {
    List<Bytes> keys = arguments.bytes(1, arguments.count());
    if (keys.size() > ChunkedRead.CHUNK_KEYS) {
      // A client that does not read its reply makes the node keep the keys of the later chunks.
      long bytes = 0;
      for (Bytes key : keys) {
        bytes += key.length() + RequestKeys.DECODED_KEY_BYTES;
      }
      if (!session.transaction().holdRunning(bytes)) {
        return RespErrors.overloaded(session.connection);
      }
    }
    return new AtomicRead(session.keyspace(), keys, new Values(keys.size(), session));
  }

  /** Builds the reply to MGET. After a failure partway, each remaining element is an error. */
  private static final class Values implements ChunkedRead.Reader {
    private final int count;
    private final RespSession session;
    private boolean begun;

    Values(int count, RespSession session) {
      this.count = count;
      this.session = session;
    }

    @Override
    public void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out) {
      if (!begun) {
        begun = true;
        RespWriter.array(out, count);
      }
      for (Bytes key : next) {
        Entry entry = found.get(key);
        RespWriter.bulkOrNull(
            out, session, entry == null || Hash.isHash(entry.value()) ? null : entry.value());
      }
    }

    @Override
    public void end(ByteBuf out) {
      releaseKeys();
    }

    private void releaseKeys() {
      if (count > ChunkedRead.CHUNK_KEYS) {
        session.transaction().holdRunning(0);
      }
    }

    @Override
    public void fail(int from, String error, ByteBuf out) {
      releaseKeys();
      for (int missing = begun ? count - from : 1; missing > 0; missing--) {
        RespWriter.error(out, error);
      }
    }
  }
}
