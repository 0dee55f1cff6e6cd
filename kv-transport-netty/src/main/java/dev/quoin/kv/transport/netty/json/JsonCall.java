package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A step that sends one request and writes one reply. A failure or a response of the wrong type is
 * written as an error.
 *
 * @param request the request to send
 * @param expected the expected response type
 * @param reply writes the reply for a response of that type
 * @param <R> the expected response type
 */
record JsonCall<R extends Response>(
    Request request, Class<R> expected, BiConsumer<R, ByteBuf> reply) implements Step.Call {
  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (expected.isInstance(response)) {
      reply.accept(expected.cast(response), out);
    } else if (response instanceof Response.Failed failed) {
      JsonReplies.error(out, failed);
    } else {
      JsonReplies.error(out, JsonReplies.unexpected(response));
    }
    return null;
  }
}
