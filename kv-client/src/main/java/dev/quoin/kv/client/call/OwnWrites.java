package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Reports each write to the client's near caches before its caller continues. Thread-safe. */
final class OwnWrites implements Interceptor {
  private final Interceptor next;
  private final List<Consumer<Request>> listeners = new CopyOnWriteArrayList<>();

  OwnWrites(Interceptor next) {
    this.next = next;
  }

  Runnable add(Consumer<Request> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (!request.isWrite()) {
      return next.call(context, request, reply);
    }
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {
          @Override
          public void answered(Response response) {
            report(request);
            super.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            report(request);
            super.failed(failure);
          }
        });
  }

  private void report(Request write) {
    if (!listeners.isEmpty()) {
      listeners.forEach(listener -> listener.accept(write));
    }
  }
}
