package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;

/** Reports the result and duration of every call to the listener, unless its future does. */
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
    if (reply.reportsItself()) {
      return next.call(context, request, reply);
    }
    CallReport report = new CallReport(listener, request, clock);
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {
          @Override
          public void answered(Response response) {
            report.answered(response);
            super.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            report.failed(failure);
            super.failed(failure);
          }
        });
  }
}
