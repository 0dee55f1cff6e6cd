package dev.quoin.kv.listener.text;

import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.listener.server.ConnectionContext;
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
 * A step that authenticates the client. Later commands are not parsed until it completes, and run
 * under the new identity.
 *
 * @param reply writes the reply for {@link Response.Done} or a failure
 */
public record Login(
    ConnectionContext context, Credentials credentials, BiConsumer<Response, ByteBuf> reply)
    implements Step.Call {
  @Override
  public Request request() {
    return new Request.Ping();
  }

  @Override
  public boolean isExclusive() {
    return true;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext until, Responder responder) {
    var _ =
        context
            .login()
            .identify(credentials)
            .whenComplete((identity, failure) -> {
              if (failure == null) {
                responder.answer(Response.Done.INSTANCE, true);
              } else {

                new Arrival(until, request(), responder).fail(Futures.unwrap(failure));
              }
            });
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    reply.accept(response, out);
    return null;
  }
}
