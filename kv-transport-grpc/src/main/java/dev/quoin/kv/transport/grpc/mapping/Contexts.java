package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.trace.TraceHeaders;
import dev.quoin.kv.transport.grpc.v1.Context;
import io.grpc.Metadata;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Maps a {@link RequestContext} to a request's {@code context} field and its headers. */
public final class Contexts {
  /** The standard header for the W3C trace context. */
  public static final Metadata.Key<String> TRACE_PARENT =
      Metadata.Key.of(TraceHeaders.PARENT, Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TRACE_STATE =
      Metadata.Key.of(TraceHeaders.STATE, Metadata.ASCII_STRING_MARSHALLER);

  /** gRPC's timeout header. gRPC passes it on unchanged if the call has no gRPC deadline. */
  public static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  /** The timeout header allows at most eight digits. */
  private static final long MAX_TIMEOUT = 99_999_999;

  private Contexts() {}

  /** Rounds a timeout up to a millisecond, so that the node does not time out early. */
  public static long timeoutMillis(long remainingNanos) {
    return TimeUnit.NANOSECONDS.toMillis(remainingNanos - 1) + 1;
  }

  /** Converts a received, unsigned timeout, which has the same upper limit as the header. */
  public static long timeoutNanos(long millis) {
    long max = TimeUnit.SECONDS.toMillis(MAX_TIMEOUT);
    return TimeUnit.MILLISECONDS.toNanos(millis < 0 ? max : Math.min(max, millis));
  }

  /** Writes the timeout header. */
  public static void putTimeout(Metadata headers, long remainingNanos) {
    long millis = timeoutMillis(remainingNanos);
    headers.put(
        TIMEOUT,
        millis <= MAX_TIMEOUT
            ? millis + "m"
            : Math.min(MAX_TIMEOUT, TimeUnit.MILLISECONDS.toSeconds(millis)) + "S");
  }

  /** Returns the {@code context} field, or null if all its values would be defaults. */
  public static @Nullable Context encode(RequestContext context) {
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
            .setStamp(context.stamp())
            .setValidated(context.isValidated());
    if (context.readToken() != null) {
      sent.setReadToken(Values.bytes(context.readToken()));
    }
    if (context.principal() != null) {
      sent.setPrincipal(context.principal());
    }
    return sent.build();
  }

  /** Returns the {@code context} field of a call that has no headers for its trace context. */
  public static @Nullable Context encodeWithTrace(RequestContext context) {
    Context sent = encode(context);
    String trace = context.trace();
    return trace == null
        ? sent
        : (sent == null ? Context.newBuilder() : sent.toBuilder()).setTrace(trace).build();
  }

  private static boolean isPlain(RequestContext context) {
    return context.session() == RequestContext.NO_SESSION
        && context.sequence() == 0
        && context.acknowledged() == 0
        && context.readToken() == null
        && context.mapEpoch() == 0
        && context.hops() == 0
        && context.stamp() == RequestContext.NO_STAMP
        && !context.isValidated()
        && context.principal() == null;
  }

  /** Writes the trace context to the standard headers, where proxies can see it too. */
  public static void putTrace(Metadata headers, @Nullable String trace) {
    if (trace != null) {
      headers.put(TRACE_PARENT, TraceHeaders.parent(trace));
      String state = TraceHeaders.state(trace);
      if (state != null) {
        headers.put(TRACE_STATE, state);
      }
    }
  }

  /** Returns the trace context from the headers, or null if there is none. */
  public static @Nullable String trace(Metadata headers) {
    return TraceHeaders.join(headers.get(TRACE_PARENT), headers.get(TRACE_STATE));
  }

  /**
   * Decodes the context of a request. Throws {@link IllegalArgumentException} if it is invalid.
   *
   * @param headersTrace the trace context from the headers, or null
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
        Values.saturated(context.getMapEpoch()),
        Values.saturated(context.getHops()),
        context.getStamp(),
        context.getValidated());
  }
}
