package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.listener.text.Step;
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
import org.jspecify.annotations.Nullable;

/** Single-key writes with conditions or an expiry: SET, SETNX, SETEX, PSETEX, GETSET and GETEX. */
final class SetCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("SET", -3, "Sets the value of a key.", SetCommands::set),
          of("SETNX", 3, "Sets a key if it does not exist.", SetCommands::setNx),
          of("SETEX", 4, "Sets a key with a time to live in seconds.", setEx(ExpiryUnit.EX)),
          of("PSETEX", 4, "Sets a key with a time to live in milliseconds.", setEx(ExpiryUnit.PX)),
          of("GETSET", 3, "Sets a key and returns its previous value.", SetCommands::getSet),
          of("GETEX", -2, "Returns a value and updates its expiry.", SetCommands::getEx));

  private SetCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "write", Keys.ONE, "string", summary, body);
  }

  /** The expiry option of SET and GETEX. It may be repeated but not mixed with a different one. */
  private static final class ExpiryOption {
    private @Nullable Object word;
    private Expiry expiry;
    private int at;

    ExpiryOption(Expiry otherwise) {
      expiry = otherwise;
    }

    /** Parses an expiry option; returns the number of arguments consumed, or 0 if invalid. */
    int take(RespArguments arguments, int index, String constant, Expiry meaning) {
      ExpiryUnit unit = ExpiryUnit.of(arguments, index);
      Object parsed = unit == null && arguments.is(index, constant) ? constant : unit;
      if (parsed == null
          || (word != null && !word.equals(parsed))
          || (unit != null && index + 1 == arguments.count())) {
        return 0;
      }
      word = parsed;
      at = index + 1;
      if (unit == null) {
        expiry = meaning;
      }
      return unit == null ? 1 : 2;
    }

    /** Returns the expiry. Call this after the syntax of all options has been checked. */
    Expiry expiry(RespArguments arguments, RespSession session) {
      return word instanceof ExpiryUnit unit ? unit.forSet(arguments, at, session) : expiry;
    }
  }

  private static Step set(RespArguments arguments, RespSession session) {
    boolean ifAbsent = false;
    boolean ifPresent = false;
    boolean returnsOld = false;
    ExpiryOption option = new ExpiryOption(Expiry.NEVER);
    int i = 3;
    while (i < arguments.count()) {
      int taken = 1;
      if (arguments.is(i, "NX") && !ifPresent) {
        ifAbsent = true;
      } else if (arguments.is(i, "XX") && !ifAbsent) {
        ifPresent = true;
      } else if (arguments.is(i, "GET")) {
        returnsOld = true;
      } else {
        taken = option.take(arguments, i, "KEEPTTL", Expiry.KEPT);
      }
      if (taken == 0) {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
      i += taken;
    }
    Expiry expiry = option.expiry(arguments, session);
    Bytes key = arguments.bytes(1);
    Bytes value = Hash.checkString(arguments.bytes(2));
    if (ifPresent || returnsOld) {
      Rewrite.Change change = replacing(value, expiry, ifAbsent, ifPresent, returnsOld, session);
      return new Rewrite(
          session.rewrites,
          session.keyspace(),
          key,
          returnsOld ? StringCommands.onString(change) : change);
    }
    PutOptions condition = ifAbsent ? PutOptions.ifAbsent() : PutOptions.ALWAYS;
    return put(
        session,
        key,
        value,
        expiry instanceof Expiry.Never ? condition : condition.expires(expiry));
  }

  private static Step put(RespSession session, Bytes key, Bytes value, PutOptions options) {
    return new RespCall<>(
        new Request.Put(session.keyspace(), key, value, options),
        Response.class,
        (response, out) -> written(response, session, out));
  }

  private static Rewrite.Change replacing(
      Bytes value,
      Expiry expiry,
      boolean ifAbsent,
      boolean ifPresent,
      boolean returnsOld,
      RespSession session) {
    return found -> {
      boolean writes = found == null ? !ifPresent : !ifAbsent;
      Step.Reply reply =
          returnsOld
              ? out -> RespWriter.bulkOrNull(out, session, found)
              : writes ? RespWriter::ok : out -> RespWriter.nullBulk(out, session);
      return writes ? Decision.replace(value, expiry, reply) : Decision.leave(reply);
    };
  }

  private static @Nullable Step written(Response response, RespSession session, ByteBuf out) {
    if (response instanceof Response.Written) {
      RespWriter.ok(out);
    } else if (response instanceof Response.ConditionFailed) {
      RespWriter.nullBulk(out, session);
    } else {
      RespWriter.error(out, RespErrors.of(response));
    }
    return null;
  }

  private static RespCommand.Body setEx(ExpiryUnit unit) {
    return (arguments, session) ->
        put(
            session,
            arguments.bytes(1),
            Hash.checkString(arguments.bytes(3)),
            PutOptions.ALWAYS.expires(unit.forSet(arguments, 2, session)));
  }

  private static Step getSet(RespArguments arguments, RespSession session) {
    return StringCommands.rewrite(
        arguments,
        session,
        replacing(arguments.bytes(2), Expiry.NEVER, false, false, true, session));
  }

  private static Step getEx(RespArguments arguments, RespSession session) {
    ExpiryOption option = new ExpiryOption(Expiry.KEPT);
    int i = 2;
    while (i < arguments.count()) {
      int taken = option.take(arguments, i, "PERSIST", Expiry.NEVER);
      if (taken == 0) {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
      i += taken;
    }
    Expiry expiry = option.expiry(arguments, session);
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          Step.Reply reply = out -> RespWriter.bulkOrNull(out, session, found);
          return found == null || expiry instanceof Expiry.Kept
              ? Decision.leave(reply)
              : Decision.replace(found, expiry, reply);
        });
  }

  private static Step setNx(RespArguments arguments, RespSession session) {
    return conditionalPut(
        session.keyspace(),
        arguments.bytes(1),
        Hash.checkString(arguments.bytes(2)),
        PutOptions.ifAbsent());
  }

  /** Returns a step that puts a value and replies 1 if it was written, or 0 if not. */
  static Step conditionalPut(String keyspace, Bytes key, Bytes value, PutOptions options) {
    return new RespCall<>(
        new Request.Put(keyspace, key, value, options),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Failed failed) {
            RespWriter.error(out, RespErrors.of(failed));
          } else {
            RespWriter.integer(out, response instanceof Response.Written ? 1 : 0);
          }
          return null;
        });
  }
}
