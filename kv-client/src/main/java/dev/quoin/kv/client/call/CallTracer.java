package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.RequestSpan;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;

/**
 * Records a client span for each call, as a child of the caller's current span. All requests sent
 * for the call carry the span's context.
 */
public record CallTracer(Tracer tracer) {
  /** Starts a call through {@code chain}, within a span if tracing is enabled. */
  Pending call(Interceptor chain, RequestContext context, Request request, Reply reply) {
    if (tracer == Tracer.NONE) {
      return chain.call(context, request, reply);
    }
    Span span = RequestSpan.begin(tracer, Span.Kind.CLIENT, request, null);
    return span == Span.NONE
        ? chain.call(context, request, reply)
        : chain.call(context.withTrace(span.context()), request, new Recorded(span, reply));
  }

  /** Ends the span before the caller sees the result. */
  private static final class Recorded extends ForwardingReply {
    private final Span span;

    Recorded(Span span, Reply delegate) {
      super(delegate);
      this.span = span;
    }

    @Override
    public void attemptFailed(KvException failure) {
      span.failedAttempt(failure.code());
      super.attemptFailed(failure);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.ConditionFailed) {
        span.set("db.response.status_code", ErrorCode.CONDITION_FAILED.name());
      }
      span.end(null);
      super.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      span.end(failure.code());
      super.failed(failure);
    }
  }
}
