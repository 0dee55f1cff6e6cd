package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Edit.When;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** The commands that set and read a key's expiry: EXPIRE, PERSIST, TTL and their variants. */
final class ExpiryCommands {
  static final List<RespCommand> ALL =
      List.of(
          setter("EXPIRE", "Sets a key's time to live in seconds.", ExpiryUnit.EX),
          setter("PEXPIRE", "Sets a key's time to live in milliseconds.", ExpiryUnit.PX),
          setter("EXPIREAT", "Sets a key's expiry as a Unix time in seconds.", ExpiryUnit.EXAT),
          setter(
              "PEXPIREAT", "Sets a key's expiry as a Unix time in milliseconds.", ExpiryUnit.PXAT),
          of("PERSIST", 2, "write", "Removes a key's expiry.", ExpiryCommands::persist),
          getter("TTL", "Returns a key's time to live in seconds.", false, 1_000),
          getter("PTTL", "Returns a key's time to live in milliseconds.", false, 1),
          getter("EXPIRETIME", "Returns a key's expiry as a Unix time in seconds.", true, 1_000),
          getter("PEXPIRETIME", "Returns a key's expiry as a Unix time in milliseconds.", true, 1));

  private static final long NO_KEY = -2;
  private static final long NO_EXPIRY = -1;

  private ExpiryCommands() {}

  private static RespCommand of(
      String name, int arity, String kind, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, kind, Keys.ONE, "generic", summary, body);
  }

  private static RespCommand setter(String name, String summary, ExpiryUnit unit) {
    return of(name, -3, "write", summary, (arguments, session) -> expire(arguments, session, unit));
  }

  private static Step expire(RespArguments arguments, RespSession session, ExpiryUnit unit) {
    boolean ifNone = false;
    boolean ifAny = false;
    boolean ifLater = false;
    boolean ifEarlier = false;
    for (int i = 3; i < arguments.count(); i++) {
      if (arguments.is(i, "NX")) {
        ifNone = true;
      } else if (arguments.is(i, "XX")) {
        ifAny = true;
      } else if (arguments.is(i, "GT")) {
        ifLater = true;
      } else if (arguments.is(i, "LT")) {
        ifEarlier = true;
      } else {
        return RespErrors.reply("ERR Unsupported option " + arguments.text(i, 128));
      }
    }
    if (ifNone && (ifAny || ifLater || ifEarlier)) {
      return RespErrors.reply(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    } else if (ifLater && ifEarlier) {
      return RespErrors.reply("ERR GT and LT options at the same time are not compatible");
    }
    Expiry expiry = unit.forExpire(arguments, 2, session);
    When when =
        ifLater
            ? When.IF_LATER
            : ifEarlier
                ? When.IF_EARLIER
                : ifAny ? When.IF_ANY : ifNone ? When.IF_NONE : When.ALWAYS;
    Step.Call changes = change(session.keyspace(), arguments.bytes(1), expiry, when);
    // LT alone also matches a key without an expiry. XX must exclude such a key, so check first.
    return ifAny && ifEarlier
        ? lifetime(
            session.keyspace(),
            arguments.bytes(1),
            (found, out) -> {
              if (found.expiresAtMillis() != 0) {
                return changes;
              }
              RespWriter.integer(out, 0);
              return null;
            })
        : changes;
  }

  private static Step.Call change(String keyspace, Bytes key, Expiry expiry, When when) {
    return new RespCall<>(
        new Request.Update(keyspace, key, new Edit.Expire(expiry, when)),
        Response.Updated.class,
        (updated, out) -> {
          RespWriter.integer(out, updated.version() == null ? 0 : 1);
          return null;
        });
  }

  private static Step persist(RespArguments arguments, RespSession session) {
    return change(session.keyspace(), arguments.bytes(1), Expiry.NEVER, When.IF_ANY);
  }

  static Step.Call lifetime(String keyspace, Bytes key, RespCall.Then<Response.Lifetime> then) {
    return new RespCall<>(
        new Request.GetExpiry(keyspace, key, ReadOptions.DEFAULT), Response.Lifetime.class, then);
  }

  private static RespCommand getter(String name, String summary, boolean isAbsolute, long unit) {
    return of(
        name,
        2,
        "readonly",
        summary,
        (arguments, session) -> {
          LongUnaryOperator convert =
              isAbsolute
                  ? millis -> millis
                  : millis -> Math.max(0, millis - session.clock.wallMillis());
          return lifetime(
              session.keyspace(),
              arguments.bytes(1),
              (found, out) -> {
                long millis = found.expiresAtMillis();
                RespWriter.integer(
                    out,
                    !found.exists()
                        ? NO_KEY
                        : millis == 0
                            ? NO_EXPIRY
                            : (convert.applyAsLong(millis) + unit / 2) / unit);
                return null;
              });
        });
  }
}
