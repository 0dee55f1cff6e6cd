package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.codec.TimedCommand;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** COPY, MOVE, RENAME and RENAMENX, which write a value and its expiry under another key. */
final class MoveCommands {
  private static final Step.Reply NO_KEY = RespErrors.reply("ERR no such key");
  private static final Step.Reply SAME_KEY =
      RespErrors.reply("ERR source and destination objects are the same");

  private static final Step.Reply ZERO = out -> RespWriter.integer(out, 0);
  private static final Step.Reply ONE = out -> RespWriter.integer(out, 1);

  /** The index of the source's check in a transaction. */
  private static final int SOURCE_CHECK = 0;

  private MoveCommands() {}

  /** The source and destination of a copy or rename. */
  private record Move(String keyspace, Bytes from, String target, Bytes to) {
    boolean isOntoItself() {
      return from.equals(to) && keyspace.equals(target);
    }
  }

  /** Continues a command once the source entry and its expiry have been read. */
  @FunctionalInterface
  private interface Then {
    @Nullable Step found(@Nullable Entry entry, Expiry expiry, ByteBuf out);
  }

  private static Step read(Move move, Then then) {
    return read(move, null, Expiry.NEVER, then);
  }

  /**
   * Reads the source entry and its expiry. The expiry needs a separate request, so it is accepted
   * only if the entry has the same version before and after that request.
   *
   * @param before the entry as read before the expiry, or null on the first attempt
   * @param expiry the expiry that was read for {@code before}
   */
  private static Step read(Move move, @Nullable Entry before, Expiry expiry, Then then) {
    return RespCall.exclusive(
        new Request.Get(move.keyspace(), move.from(), ReadOptions.DEFAULT),
        Response.Found.class,
        (found, out) -> {
          Entry entry = found.entry();
          boolean same =
              entry != null && before != null && entry.version().equals(before.version());
          return entry == null || same
              ? then.found(entry, expiry, out)
              : new RespCall<>(
                  new Request.GetExpiry(move.keyspace(), move.from(), ReadOptions.DEFAULT),
                  Response.class,
                  (response, rest) -> expiry(response, move, entry, then, rest));
        });
  }

  private static @Nullable Step expiry(
      Response response, Move move, Entry entry, Then then, ByteBuf out) {
    if (response instanceof Response.Lifetime lifetime) {
      long millis = lifetime.expiresAtMillis();
      Expiry expiry = millis == 0 ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(millis));
      return lifetime.exists()
          ? read(move, entry, expiry, then)
          : then.found(null, Expiry.NEVER, out);
    } else if (response instanceof Response.Failed failed
        && failed.code() == ErrorCode.UNSUPPORTED) {
      // A cluster that does not support expiry yet has no expiring entries.
      return then.found(entry, Expiry.NEVER, out);
    }
    RespWriter.error(out, RespErrors.of(response));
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
        target = database(arguments, ++i, session);
      } else {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
    }
    Move move = new Move(session.keyspace(), arguments.bytes(1), target, arguments.bytes(2));
    if (move.isOntoItself()) {
      return SAME_KEY;
    }
    return TimedCommand.of(
        copy(move, replaces ? PutOptions.ALWAYS : PutOptions.ifAbsent()), session.clock);
  }

  /** Copies an entry in one transaction, retrying if the entry changed after it was read. */
  private static Step copy(Move move, PutOptions condition) {
    return read(
        move,
        (entry, expiry, out) ->
            entry == null
                ? ZERO
                : RespCall.transact(
                    new Request.Transact(
                        checks(move, entry, condition),
                        List.of(put(move, entry, expiry)),
                        List.of()),
                    () ->
                        SetCommands.conditionalPut(
                            move.target(), move.to(), entry.value(), condition.expires(expiry)),
                    (done, _) ->
                        switch (done.failedCheck()) {
                          case Response.Transacted.SUCCEEDED -> ONE;
                          case SOURCE_CHECK -> copy(move, condition);
                          default -> ZERO;
                        }));
  }

  private static List<Check> checks(Move move, Entry source, PutOptions condition) {
    Check unchanged = new Check.Unchanged(move.keyspace(), move.from(), source.version());
    return condition.mustBeAbsent()
        ? List.of(unchanged, new Check.Unchanged(move.target(), move.to(), null))
        : List.of(unchanged);
  }

  private static Request put(Move move, Entry source, Expiry expiry) {
    return new Request.Put(
        move.target(), move.to(), source.value(), PutOptions.ALWAYS.expires(expiry));
  }

  /** {@code MOVE key n}. */
  static Step toDatabase(RespArguments arguments, RespSession session) {
    Bytes key = arguments.bytes(1);
    Move move = new Move(session.keyspace(), key, database(arguments, 2, session), key);
    return move.isOntoItself()
        ? SAME_KEY
        : TimedCommand.of(rename(move, PutOptions.ifAbsent(), ZERO, ONE), session.clock);
  }

  private static String database(RespArguments arguments, int index, RespSession session) {
    try {
      return session.keyspaceOf(Long.toString(arguments.integer(index)));
    } catch (KvException e) {
      throw new CommandException("ERR " + e.getMessage());
    }
  }

  static Step rename(RespArguments arguments, RespSession session) {
    return TimedCommand.of(
        rename(move(arguments, session), PutOptions.ALWAYS, NO_KEY, RespWriter::ok), session.clock);
  }

  static Step renameNx(RespArguments arguments, RespSession session) {
    return TimedCommand.of(
        rename(move(arguments, session), PutOptions.ifAbsent(), NO_KEY, ONE), session.clock);
  }

  private static Move move(RespArguments arguments, RespSession session) {
    String keyspace = session.keyspace();
    return new Move(keyspace, arguments.bytes(1), keyspace, arguments.bytes(2));
  }

  /**
   * Moves an entry in one transaction, retrying if the entry changed after it was read.
   *
   * @param absent the reply if the source key does not exist
   */
  private static Step rename(Move move, PutOptions condition, Step.Reply absent, Step.Reply reply) {
    return read(
        move,
        (entry, expiry, out) -> {
          if (entry == null) {
            return absent;
          } else if (move.isOntoItself()) {
            return condition.mustBeAbsent() ? ZERO : reply;
          }
          List<Request> writes =
              List.of(
                  put(move, entry, expiry),
                  new Request.Delete(move.keyspace(), move.from(), DeleteOptions.ALWAYS));
          return RespCall.transact(
              new Request.Transact(checks(move, entry, condition), writes, List.of()),
              () -> writeThenRemove(move, entry, condition.expires(expiry), reply),
              (done, _) ->
                  switch (done.failedCheck()) {
                    case Response.Transacted.SUCCEEDED -> reply;
                    case SOURCE_CHECK -> rename(move, condition, absent, reply);
                    default ->
                        ifUnchanged(move, entry, () -> rename(move, condition, absent, reply));
                  });
        });
  }

  /**
   * Replies that the destination exists, if the source still does. Across shards, a transaction may
   * have checked only the destination, which another client's rename of this source has created.
   */
  private static Step ifUnchanged(Move move, Entry source, Supplier<Step> otherwise) {
    return RespCall.exclusive(
        new Request.Get(move.keyspace(), move.from(), ReadOptions.DEFAULT),
        Response.Found.class,
        (found, out) -> {
          Entry now = found.entry();
          return now != null && now.version().equals(source.version()) ? ZERO : otherwise.get();
        });
  }

  /** Renames without a transaction, as eventual pools require. Both keys exist for a moment. */
  private static Step writeThenRemove(
      Move move, Entry entry, PutOptions options, Step.Reply reply) {
    return RespCall.exclusive(
        new Request.Put(move.target(), move.to(), entry.value(), options),
        Response.class,
        (written, rest) -> {
          if (written instanceof Response.Written) {
            return remove(move, DeleteOptions.ifVersion(entry.version()), reply);
          } else if (written instanceof Response.Failed failed) {
            RespWriter.error(rest, RespErrors.of(failed));
          } else {
            RespWriter.integer(rest, 0);
          }
          return null;
        });
  }

  private static Step remove(Move move, DeleteOptions options, Step.Reply reply) {
    return RespCall.exclusive(
        new Request.Delete(move.keyspace(), move.from(), options),
        Response.class,
        (removed, out) -> {
          if (removed instanceof Response.ConditionFailed failed) {
            return failed.found() == null ? reply : rename(move, PutOptions.ALWAYS, reply, reply);
          } else if (removed instanceof Response.Failed failed) {
            if (failed.code() == ErrorCode.UNSUPPORTED && !options.equals(DeleteOptions.ALWAYS)) {
              // Eventual pools do not support conditional deletes, so the last write wins.
              return remove(move, DeleteOptions.ALWAYS, reply);
            }
            RespWriter.error(
                out,
                RespErrors.of(
                    RespErrors.partial("the value may now exist under both keys", failed)));
            return null;
          }
          return reply;
        });
  }
}
