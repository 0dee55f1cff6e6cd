package dev.quoin.kv.netty.text;

import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Somebody says who he is. The commands behind that are his, and not even read before.
 *
 * @param context the connection
 * @param credentials what he says
 * @param reply writes the reply: to {@link Response.Done}, or to a failure
 */
public record Login(
    ConnectionContext context, Credentials credentials, BiConsumer<Response, ByteBuf> reply)
    implements Step.Ask {
  @Override
  public Request request() {
    return new Request.Ping();
  }

  @Override
  public boolean isAlone() {
    return true;
  }

  @Override
  public void handOn(RequestHandler node, RequestContext until, Responder responder) {
    var unused =
        context
            .identify(credentials)
            .whenComplete(
                (who, failure) -> {
                  if (failure == null) {
                    responder.answer(Response.Done.INSTANCE, true);
                  } else {

                    new Arrival(until, request(), responder).fail(Futures.unwrap(failure));
                  }
                });
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    reply.accept(response, out);
    return null;
  }
}
