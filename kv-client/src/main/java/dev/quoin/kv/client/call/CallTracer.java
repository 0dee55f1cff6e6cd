package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.RequestSpan;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;

/**
 * Records a client span for each call, as a child of the caller's current span. All requests sent
 * for the call carry the span's context. A tracer that throws loses the span, but does not affect
 * the call.
 */
public final class CallTracer {
  private final Tracer tracer;
  private final ListenerGuard guard;

  public CallTracer(Tracer tracer) {
    this.tracer = tracer;
    this.guard = new ListenerGuard(tracer);
  }

  /** Starts a call through {@code chain}, within a span if tracing is enabled. */
  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  Pending call(Interceptor chain, RequestContext context, Request request, Reply reply) {
    if (tracer == Tracer.NONE) {
      return chain.call(context, request, reply);
    }
    Span span;
    String trace;
    try {
      span = RequestSpan.begin(tracer, Span.Kind.CLIENT, request, null);
      trace = span.context();
    } catch (Throwable e) {
      guard.tell(() -> {
        throw new IllegalStateException("cannot begin a span", e);
      });
      return chain.call(context, request, reply);
    }
    return span == Span.NONE
        ? chain.call(context, request, reply)
        : chain.call(context.withTrace(trace), request, new Recorded(span, reply));
  }

  /** Ends the span before the caller sees the result. */
  private final class Recorded extends ForwardingReply {
    private final Span span;

    Recorded(Span span, Reply delegate) {
      super(delegate);
      this.span = span;
    }

    @Override
    public void attemptFailed(KvException failure) {
      guard.tell(() -> span.failedAttempt(failure.code()));
      super.attemptFailed(failure);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.ConditionFailed) {
        guard.tell(() -> span.set("db.response.status_code", ErrorCode.CONDITION_FAILED.name()));
      }
      guard.tell(() -> span.end(null));
      super.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      guard.tell(() -> span.end(failure.code()));
      super.failed(failure);
    }
  }
}
