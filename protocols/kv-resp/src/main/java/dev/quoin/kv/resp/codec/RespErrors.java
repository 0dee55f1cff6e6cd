package dev.quoin.kv.resp.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Response;

/**
 * Maps failures to Redis errors, which clients classify by their first word. {@code BUSY} and
 * {@code TIMEOUT} may be retried. The suffix {@code (in doubt)} means that a write may have been
 * applied.
 *
 * <p>Some errors make clients resend a command automatically: {@code CLUSTERDOWN} in redis-py,
 * ioredis and Redisson, and {@code BUSY} in Redisson. These two are used only if the command was
 * certainly not applied. Otherwise the error is {@code ERR}, which no client retries.
 */
public final class RespErrors {
  public static final String SYNTAX = "ERR syntax error";
  public static final String NO_AUTH = "NOAUTH Authentication required.";
  public static final String WRONG_PASSWORD =
      "WRONGPASS invalid username-password pair or user is disabled.";
  public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";

  public static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  private RespErrors() {}

  /** Returns a step that replies with an error. */
  public static Step.Reply reply(String error) {
    return out -> RespWriter.error(out, error);
  }

  /** Returns a step that rejects a command because the memory budget is exhausted. */
  public static Step.Reply overloaded(ConnectionContext connection) {
    return reply(of(connection.memory().overloaded()));
  }

  /** Returns a step that rejects a command, named in lower case, for its number of arguments. */
  public static Step.Reply wrongArity(String command) {
    return reply("ERR wrong number of arguments for '" + command + "' command");
  }

  public static String of(KvException failure) {
    return of(Response.Failed.of(failure));
  }

  /** Returns the error text for a failure, or for a response that does not match its request. */
  public static String of(Response response) {
    if (!(response instanceof Response.Failed failed)) {
      return "ERR unexpected response type: " + response.getClass().getSimpleName();
    }
    if (failed.code() == ErrorCode.UNAUTHENTICATED) {
      return NO_AUTH;
    }
    return word(failed)
        + " "
        + failed.message()
        + (failed.outcome() == Outcome.NOT_APPLIED ? "" : " (in doubt)");
  }

  /** Returns the failure with outcome {@code PARTIAL}, for a command that was partly applied. */
  public static Response.Failed partial(String done, Response.Failed failed) {
    return new Response.Failed(failed.code(), Outcome.PARTIAL, done + ": " + failed.message());
  }

  private static String word(Response.Failed failed) {
    boolean notApplied = failed.outcome() == Outcome.NOT_APPLIED;
    return switch (failed.code()) {
      case OVERLOADED -> notApplied ? "BUSY" : "ERR";
      case DEADLINE_EXCEEDED -> "TIMEOUT";
      case NO_SPACE -> "OOM";
      case CROSS_SHARD -> "CROSSSLOT";
      case UNAVAILABLE, CLOSED -> notApplied ? "CLUSTERDOWN" : "ERR";
      case IO_ERROR -> "MISCONF";
      case FORBIDDEN -> "NOPERM";
      default -> "ERR";
    };
  }
}
