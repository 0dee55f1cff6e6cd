package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import org.jspecify.annotations.Nullable;

/** Tells the listener what became of every call and how long it took. */
final class Measured implements Interceptor {
  private final Interceptor next;
  private final Clock clock;
  private final ClientListener listener;

  Measured(Interceptor next, Clock clock, ClientListener listener) {
    this.next = next;
    this.clock = clock;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    long began = clock.nanos();
    return next.call(
        context,
        request,
        new Reply() {
          @Override
          public void met(KvException failure) {
            reply.met(failure);
          }

          @Override
          public void answered(Response response) {
            boolean refused = response instanceof Response.ConditionFailed;
            tell(request, refused ? ErrorCode.CONDITION_FAILED : null, began);
            reply.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            tell(request, failure.code(), began);
            reply.failed(failure);
          }
        });
  }

  private void tell(Request request, @Nullable ErrorCode failure, long began) {
    listener.called(Verb.of(request), failure, clock.nanos() - began);
  }
}
