package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A request of one answer. A failure, or an answer that is none to this request, becomes an error.
 *
 * @param request what to ask
 * @param expected the answer it is to have
 * @param reply writes the reply to that
 * @param <R> the type of the answer
 */
record JsonAsk<R extends Response>(Request request, Class<R> expected, BiConsumer<R, ByteBuf> reply)
    implements Step.Ask {
  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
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
