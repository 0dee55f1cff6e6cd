package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.RequestSpan;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;

/**
 * Records what the application calls, as part of what it does at that moment; all that is sent for
 * a call is then part of it.
 */
record Traces(Tracer tracer) {
  /** Makes a call that goes this way. */
  Pending call(Interceptor way, RequestContext context, Request request, Reply reply) {
    if (tracer == Tracer.NONE) {
      return way.call(context, request, reply);
    }
    Span span = RequestSpan.begin(tracer, Span.Kind.CLIENT, request, null);
    return span == Span.NONE
        ? way.call(context, request, reply)
        : way.call(context.withTrace(span.context()), request, new Recorded(span, reply));
  }

  /** Ends the span before the caller is told. */
  private record Recorded(Span span, Reply reply) implements Reply {
    @Override
    public void met(KvException failure) {
      span.failedAttempt(failure.code());
      reply.met(failure);
    }

    @Override
    public void answered(Response response) {
      if (response instanceof Response.ConditionFailed) {
        span.set("db.response.status_code", ErrorCode.CONDITION_FAILED.name());
      }
      span.end(null);
      reply.answered(response);
    }

    @Override
    public void failed(KvException failure) {
      span.end(failure.code());
      reply.failed(failure);
    }
  }
}
