package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry under another key, with its expiry: COPY, RENAME, RENAMENX. */
final class MoveCommands {
  private static final Step.Reply NO_KEY = RespErrors.reply("ERR no such key");

  private MoveCommands() {}

  /** Where an entry comes from and goes to. */
  private record Way(String keyspace, Bytes from, String target, Bytes to) {}

  /** What is done with an entry and its expiry, once both are known. */
  @FunctionalInterface
  private interface Then {
    @Nullable Step found(@Nullable Entry entry, Expiry expiry, ByteBuf out);
  }

  private static Step read(Way way, Then then) {
    return read(way, null, Expiry.NEVER, then);
  }

  /**
   * Reads an entry. Its expiry is asked for by itself, and only holds if the entry is the same
   * before and after.
   *
   * @param before the entry as it was when it was asked when it expires, or null
   * @param expiry what was answered
   */
  private static Step read(Way way, @Nullable Entry before, Expiry expiry, Then then) {
    return RespAsk.alone(
        new Request.Get(way.keyspace(), way.from(), ReadOptions.DEFAULT),
        Response.Found.class,
        (found, out) -> {
          Entry entry = found.entry();
          boolean same =
              entry != null && before != null && entry.version().equals(before.version());
          return entry == null || same
              ? then.found(entry, expiry, out)
              : new RespAsk<>(
                  new Request.GetExpiry(way.keyspace(), way.from(), ReadOptions.DEFAULT),
                  Response.class,
                  (response, rest) -> expiry(response, way, entry, then, rest));
        });
  }

  private static @Nullable Step expiry(
      Response response, Way way, Entry entry, Then then, ByteBuf out) {
    if (response instanceof Response.Lifetime lifetime) {
      long millis = lifetime.expiresAtMillis();
      Expiry expiry = millis == 0 ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(millis));
      return lifetime.exists()
          ? read(way, entry, expiry, then)
          : then.found(null, Expiry.NEVER, out);
    } else if (response instanceof Response.Failed failed) {
      if (failed.code() == ErrorCode.UNSUPPORTED) {
        // Where not all nodes know of expiry, entries stay.
        return then.found(entry, Expiry.NEVER, out);
      }
      RespWriter.error(out, RespErrors.of(failed));
    } else {
      RespWriter.error(out, RespErrors.unexpected(response));
    }
    return null;
  }

  /** {@code COPY source destination [DB n] [REPLACE]}. */
  static Step copy(RespArguments arguments, RespSession session) {
    String target = session.keyspace();
    boolean replaces = false;
    for (int i = 3; i < arguments.count(); i++) {
      if (arguments.is(i, "REPLACE")) {
        replaces = true;
      } else if (arguments.is(i, "DB") && i + 1 < arguments.count()) {
        try {
          target = session.keyspaceOf(arguments, ++i);
        } catch (KvException e) {
          return RespErrors.reply("ERR " + e.getMessage());
        }
      } else {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
    }
    Way way = new Way(session.keyspace(), arguments.bytes(1), target, arguments.bytes(2));
    if (way.from().equals(way.to()) && target.equals(session.keyspace())) {
      return RespErrors.reply("ERR source and destination objects are the same");
    }
    PutOptions condition = replaces ? PutOptions.ALWAYS : PutOptions.ifAbsent();
    return read(
        way,
        (entry, expiry, out) -> {
          if (entry != null) {
            return SetCommands.writeIfAbsent(
                way.target(), way.to(), entry.value(), condition.expires(expiry));
          }
          RespWriter.integer(out, 0);
          return null;
        });
  }

  static Step rename(RespArguments arguments, RespSession session) {
    return rename(way(arguments, session), PutOptions.ALWAYS, NO_KEY, RespWriter::ok);
  }

  static Step renameNx(RespArguments arguments, RespSession session) {
    return rename(
        way(arguments, session), PutOptions.ifAbsent(), NO_KEY, out -> RespWriter.integer(out, 1));
  }

  private static Way way(RespArguments arguments, RespSession session) {
    String keyspace = session.keyspace();
    return new Way(keyspace, arguments.bytes(1), keyspace, arguments.bytes(2));
  }

  /**
   * Moves an entry in one transaction, if it is still what was read; if not, reads it again.
   *
   * @param absent the reply if there is no entry
   */
  private static Step rename(Way way, PutOptions condition, Step.Reply absent, Step.Reply reply) {
    return read(
        way,
        (entry, expiry, out) -> {
          if (entry == null) {
            return absent;
          } else if (way.from().equals(way.to())) {
            return condition.mustBeAbsent()
                ? (Step.Reply) rest -> RespWriter.integer(rest, 0)
                : reply;
          }
          List<Check> checks =
              new ArrayList<>(
                  List.of(new Check.Unchanged(way.keyspace(), way.from(), entry.version())));
          if (condition.mustBeAbsent()) {
            checks.add(new Check.Unchanged(way.target(), way.to(), null));
          }
          List<Request> move =
              List.of(
                  new Request.Put(
                      way.target(), way.to(), entry.value(), PutOptions.ALWAYS.expires(expiry)),
                  new Request.Delete(way.keyspace(), way.from(), DeleteOptions.ALWAYS));
          return RespAsk.transact(
              new Request.Transact(checks, move, List.of()),
              () -> writeThenRemove(way, entry, condition.expires(expiry), reply),
              (done, unused) ->
                  switch (done.failedCheck()) {
                    case Response.Transacted.SUCCEEDED -> reply;
                    case 0 -> rename(way, condition, absent, reply);
                    default -> (Step.Reply) rest -> RespWriter.integer(rest, 0);
                  });
        });
  }

  /** For eventual pools, which have no transactions: the entry has both names for a moment. */
  private static Step writeThenRemove(Way way, Entry entry, PutOptions options, Step.Reply reply) {
    return RespAsk.alone(
        new Request.Put(way.target(), way.to(), entry.value(), options),
        Response.class,
        (written, rest) -> {
          if (written instanceof Response.Written) {
            return remove(way, entry, reply);
          } else if (written instanceof Response.Failed failed) {
            RespWriter.error(rest, RespErrors.of(failed));
          } else {
            RespWriter.integer(rest, 0);
          }
          return null;
        });
  }

  private static Step remove(Way way, Entry moved, Step.Reply reply) {
    return remove(way, DeleteOptions.ifVersion(moved.version()), reply);
  }

  private static Step remove(Way way, DeleteOptions options, Step.Reply reply) {
    return RespAsk.alone(
        new Request.Delete(way.keyspace(), way.from(), options),
        Response.class,
        (removed, out) -> {
          if (removed instanceof Response.ConditionFailed failed) {
            return failed.found() == null ? reply : rename(way, PutOptions.ALWAYS, reply, reply);
          } else if (removed instanceof Response.Failed failed) {
            if (failed.code() == ErrorCode.UNSUPPORTED && !options.equals(DeleteOptions.ALWAYS)) {
              // An eventual pool knows no conditions: the later write stays, whatever was read.
              return remove(way, DeleteOptions.ALWAYS, reply);
            }
            RespWriter.error(
                out, RespErrors.of(RespErrors.partial("the entry may have both names", failed)));
            return null;
          }
          return reply;
        });
  }
}
