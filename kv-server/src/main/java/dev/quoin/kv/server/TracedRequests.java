package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.RequestSpan;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;

/**
 * Records a span for each traced request, from its arrival to its last response. Runs after access
 * control, so that unauthenticated clients cannot create spans.
 */
final class TracedRequests implements RequestHandler {
  private final RequestHandler next;
  private final Tracer tracer;

  private TracedRequests(RequestHandler next, Tracer tracer) {
    this.next = next;
    this.tracer = tracer;
  }

  /** Wraps a handler, or returns it unchanged if tracing is disabled. */
  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  static RequestHandler before(RequestHandler next, Tracer tracer) {
    return tracer == Tracer.NONE ? next : new TracedRequests(next, tracer);
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (isTraced(context, request, responder)) {
      Arrival traced = traced(new Arrival(context, request, responder));
      next.handle(traced.context(), request, traced.responder());
    } else {
      next.handle(context, request, responder);
    }
  }

  @Override
  public void handleAll(List<Arrival> arrivals) {
    for (Arrival each : arrivals) {
      if (isTraced(each.context(), each.request(), each.responder())) {
        next.handleAll(arrivals.stream().map(this::tracedIfNeeded).toList());
        return;
      }
    }
    next.handleAll(arrivals);
  }

  private static boolean isTraced(RequestContext context, Request request, Responder responder) {
    // Monitoring polls the node constantly, so only data requests start a trace.
    return context.trace() != null || (responder.beginsTrace() && request.type().accessesEntries());
  }

  private Arrival tracedIfNeeded(Arrival arrival) {
    return isTraced(arrival.context(), arrival.request(), arrival.responder())
        ? traced(arrival)
        : arrival;
  }

  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  private Arrival traced(Arrival arrival) {
    RequestContext context = arrival.context();
    Request request = arrival.request();
    Span span = RequestSpan.begin(tracer, Span.Kind.SERVER, request, context.trace());
    return new Arrival(
        context.withTrace(span.context()),
        request,
        span == Span.NONE ? arrival.responder() : new SpanResponder(arrival.responder(), span));
  }

  /** Ends the span before responding, so that it is complete when the client sees the result. */
  private static final class SpanResponder extends ForwardingResponder {
    private final Span span;

    SpanResponder(Responder caller, Span span) {
      super(caller);
      this.span = span;
    }

    @Override
    public void answer(Response response, boolean last) {
      if (last) {
        if (response instanceof Response.ConditionFailed) {
          span.set("db.response.status_code", ErrorCode.CONDITION_FAILED.name());
        }
        span.end(null);
      }
      super.answer(response, last);
    }

    @Override
    public void fail(KvException failure) {
      span.end(failure.code());
      super.fail(failure);
    }
  }
}
