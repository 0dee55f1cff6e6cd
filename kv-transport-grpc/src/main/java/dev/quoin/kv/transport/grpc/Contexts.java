package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.trace.TraceHeaders;
import dev.quoin.kv.transport.grpc.v1.Context;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * What a request carries beside its own fields, on its way. The deadline is not among it: gRPC has
 * a header for that.
 */
final class Contexts {
  /** Where tracing libraries put the W3C trace context as well. */
  static final Metadata.Key<String> TRACE_PARENT =
      Metadata.Key.of(TraceHeaders.PARENT, Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TRACE_STATE =
      Metadata.Key.of(TraceHeaders.STATE, Metadata.ASCII_STRING_MARSHALLER);

  private Contexts() {}

  /** Returns what is to be sent, or null where nothing is known but the deadline. */
  static @Nullable Context encode(RequestContext context) {
    if (isPlain(context)) {
      return null;
    }
    Context.Builder sent =
        Context.newBuilder()
            .setSession(context.session())
            .setSequence(context.sequence())
            .setAcknowledged(context.acknowledged())
            .setMapEpoch(context.mapEpoch())
            .setHops(context.hops())
            .setStamp(context.stamp());
    if (context.readToken() != null) {
      sent.setReadToken(Values.bytes(context.readToken()));
    }
    if (context.principal() != null) {
      sent.setPrincipal(context.principal());
    }
    return sent.build();
  }

  private static boolean isPlain(RequestContext context) {
    return context.session() == RequestContext.NO_SESSION
        && context.sequence() == 0
        && context.acknowledged() == 0
        && context.readToken() == null
        && context.mapEpoch() == 0
        && context.hops() == 0
        && context.stamp() == RequestContext.NO_STAMP
        && context.principal() == null;
  }

  /** Puts the trace where everybody looks for it, on the way as well. */
  static void putTrace(Metadata headers, @Nullable String trace) {
    if (trace != null) {
      headers.put(TRACE_PARENT, TraceHeaders.parent(trace));
      String state = TraceHeaders.state(trace);
      if (state != null) {
        headers.put(TRACE_STATE, state);
      }
    }
  }

  /** Returns what headers say of the trace, or null. */
  static @Nullable String trace(Metadata headers) {
    return TraceHeaders.join(headers.get(TRACE_PARENT), headers.get(TRACE_STATE));
  }

  /**
   * Returns the context of a request; refuses one that makes no sense with an
   * IllegalArgumentException.
   *
   * @param headersTrace what the headers say of the trace, or null
   */
  static RequestContext decode(Context context, @Nullable String headersTrace, long deadlineNanos) {
    String trace = context.hasTrace() ? context.getTrace() : headersTrace;
    if (trace == null && context.getSerializedSize() == 0) {
      return RequestContext.until(deadlineNanos);
    }
    return new RequestContext(
        deadlineNanos,
        context.getSession(),
        Values.number("sequence", context.getSequence()),
        Values.number("acknowledged", context.getAcknowledged()),
        context.hasPrincipal() ? context.getPrincipal() : null,
        trace,
        context.hasReadToken() ? Values.bytes(context.getReadToken()) : null,
        Values.atMostMax(context.getMapEpoch()),
        Values.atMostMax(context.getHops()),
        context.getStamp());
  }
}
