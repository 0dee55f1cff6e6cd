package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Reports each result to the client's near caches before its caller continues. Thread-safe. */
final class ObservedCalls implements Interceptor {
  private final Interceptor next;
  private final List<CallObserver> observers = new CopyOnWriteArrayList<>();

  ObservedCalls(Interceptor next) {
    this.next = next;
  }

  Runnable add(CallObserver observer) {
    observers.add(observer);
    return () -> observers.remove(observer);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    // A write is followed in any case, because it may outlast the creation of a near cache.
    if (observers.isEmpty() && !request.isWrite()) {
      return next.call(context, request, reply);
    }
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {
          @Override
          public void answered(Response response) {
            report(request, response);
            super.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            report(request, null);
            super.failed(failure);
          }
        });
  }

  private void report(Request request, @Nullable Response response) {
    if (!observers.isEmpty()) {
      observers.forEach(observer -> observer.ended(request, response));
    }
  }
}
