package dev.quoin.kv.resp.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Response;

/**
 * Our failures in the words of Redis: the first word of an error is what clients go by. {@code
 * BUSY} and {@code TIMEOUT} may be tried again; {@code (in doubt)} at the end says that a write may
 * have happened all the same.
 *
 * <p>Some words make clients send a command again by themselves: {@code CLUSTERDOWN} redis-py,
 * ioredis and Redisson, {@code BUSY} Redisson. They are for what was certainly not done; a failure
 * of unknown outcome is an {@code ERR} instead, which nobody repeats.
 */
public final class RespErrors {
  public static final String SYNTAX = "ERR syntax error";
  public static final String NO_AUTH = "NOAUTH Authentication required.";
  public static final String WRONG_PASSWORD =
      "WRONGPASS invalid username-password pair or user is disabled.";
  public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";

  private RespErrors() {}

  /** Returns a step that replies with an error. */
  public static Step.Reply reply(String error) {
    return out -> RespWriter.error(out, error);
  }

  /** Returns a step that rejects a command because the memory budget is exhausted. */
  public static Step.Reply noRoom(ConnectionContext connection) {
    return reply(of(Response.Failed.of(connection.noRoom())));
  }

  public static String of(Response.Failed failed) {
    if (failed.code() == ErrorCode.UNAUTHENTICATED) {
      return NO_AUTH;
    }
    return word(failed)
        + " "
        + failed.message()
        + (failed.outcome() == Outcome.NOT_APPLIED ? "" : " (in doubt)");
  }

  /**
   * Returns a failure that came after a part was done, so that nobody takes it for nothing done.
   */
  public static Response.Failed partial(String done, Response.Failed failed) {
    return new Response.Failed(failed.code(), Outcome.PARTIAL, done + ": " + failed.message());
  }

  private static String word(Response.Failed failed) {
    boolean undone = failed.outcome() == Outcome.NOT_APPLIED;
    return switch (failed.code()) {
      case OVERLOADED -> undone ? "BUSY" : "ERR";
      case DEADLINE_EXCEEDED -> "TIMEOUT";
      case NO_SPACE -> "OOM";
      case CROSS_SHARD -> "CROSSSLOT";
      case UNAVAILABLE, CLOSED -> undone ? "CLUSTERDOWN" : "ERR";
      case IO_ERROR -> "MISCONF";
      case FORBIDDEN -> "NOPERM";
      default -> "ERR";
    };
  }

  /** Returns the failure to be told where a node answers what it was not asked. */
  public static String unexpected(Response response) {
    return "ERR unexpected answer of the node: " + response.getClass().getSimpleName();
  }
}
