package dev.quoin.kv.resp.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A step that sends a request to the node. A failure or a response of the wrong type ends the
 * command with an error reply.
 *
 * @param isExclusive whether the step must not be batched with other commands
 * @param then handles a response of the expected type
 */
public record RespCall<R extends Response>(
    Request request, Class<R> expected, boolean isExclusive, Then<R> then) implements Step.Call {
  public RespCall(Request request, Class<R> expected, Then<R> then) {
    this(request, expected, false, then);
  }

  /** Returns a step that is never batched, for a command that goes on to access other keys. */
  public static <R extends Response> RespCall<R> exclusive(
      Request request, Class<R> expected, Then<R> then) {
    return new RespCall<>(request, expected, true, then);
  }

  /** Returns a step that executes a transaction, or {@code fallback} if that is unsupported. */
  public static Step transact(
      Request.Transact request, Supplier<Step> fallback, Then<Response.Transacted> then) {
    RespCall<Response.Transacted> plain = exclusive(request, Response.Transacted.class, then);
    return exclusive(
        request,
        Response.class,
        (response, out) ->
            response instanceof Response.Failed failed && failed.code() == ErrorCode.UNSUPPORTED
                ? fallback.get()
                : plain.onResponse(response, out));
  }

  @FunctionalInterface
  public interface Then<R extends Response> {
    /** Writes the reply and returns null, or returns the next step. */
    @Nullable Step onResponse(R response, ByteBuf out);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (expected.isInstance(response)) {
      return then.onResponse(expected.cast(response), out);
    }
    RespWriter.error(out, RespErrors.of(response));
    return null;
  }
}
