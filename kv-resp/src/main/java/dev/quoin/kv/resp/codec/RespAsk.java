package dev.quoin.kv.resp.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A step that asks the node. A failure, or an answer that is none to this request, ends the command
 * with an error.
 *
 * @param request what to ask
 * @param expected the answer it is to have
 * @param isAlone whether later commands have to wait until this one is whole
 * @param then what follows from that
 * @param <R> the type of the answer
 */
public record RespAsk<R extends Response>(
    Request request, Class<R> expected, boolean isAlone, Then<R> then) implements Step.Ask {
  public RespAsk(Request request, Class<R> expected, Then<R> then) {
    this(request, expected, false, then);
  }

  /** Returns a step of a command that goes on to other keys. */
  public static <R extends Response> RespAsk<R> alone(
      Request request, Class<R> expected, Then<R> then) {
    return new RespAsk<>(request, expected, true, then);
  }

  /**
   * Returns a step that makes a transaction.
   *
   * @param fallback what to do instead where there are no transactions
   */
  public static Step transact(
      Request.Transact request, Supplier<Step> fallback, Then<Response.Transacted> then) {
    RespAsk<Response.Transacted> plain = alone(request, Response.Transacted.class, then);
    return alone(
        request,
        Response.class,
        (response, out) ->
            response instanceof Response.Failed failed && failed.code() == ErrorCode.UNSUPPORTED
                ? fallback.get()
                : plain.answered(response, out));
  }

  /** What follows from an answer. */
  @FunctionalInterface
  public interface Then<R extends Response> {
    /** Replies, or returns what is to be done before. */
    @Nullable Step answered(R response, ByteBuf out);
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    if (expected.isInstance(response)) {
      return then.answered(expected.cast(response), out);
    }
    RespWriter.error(
        out,
        response instanceof Response.Failed failed
            ? RespErrors.of(failed)
            : RespErrors.unexpected(response));
    return null;
  }
}
