package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import org.jspecify.annotations.Nullable;

/** Reports the result and duration of every call to the listener. */
public final class CallTimer implements Interceptor {
  private final Interceptor next;
  private final Clock clock;
  private final ClientListener listener;

  public CallTimer(Interceptor next, Clock clock, ClientListener listener) {
    this.next = next;
    this.clock = clock;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    long startNanos = clock.nanos();
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {

          @Override
          public void answered(Response response) {
            boolean conditionFailed = response instanceof Response.ConditionFailed;
            report(request, conditionFailed ? ErrorCode.CONDITION_FAILED : null, startNanos);
            super.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            report(request, failure.code(), startNanos);
            super.failed(failure);
          }
        });
  }

  private void report(Request request, @Nullable ErrorCode failure, long startNanos) {
    listener.called(Verbs.of(request), failure, clock.nanos() - startNanos);
  }
}
