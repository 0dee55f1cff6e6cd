package dev.quoin.kv.spi.trace;

import org.jspecify.annotations.Nullable;

/** Converts between the two W3C Trace Context headers and a {@link Span#context} string. */
public final class TraceHeaders {
  /** The header that identifies the trace and the calling span. */
  public static final String PARENT = "traceparent";

  /** The header that carries vendor-specific trace data. */
  public static final String STATE = "tracestate";

  private TraceHeaders() {}

  /** Joins the two header values into a context. Returns null if {@code parent} is null. */
  public static @Nullable String join(@Nullable String parent, @Nullable String state) {
    return parent == null || state == null || state.isEmpty() ? parent : parent + " " + state;
  }

  /** Returns the {@code traceparent} part of a context. */
  public static String parent(String context) {
    int end = context.indexOf(' ');
    return end < 0 ? context : context.substring(0, end);
  }

  /** Returns the {@code tracestate} part of a context, or null if it has none. */
  public static @Nullable String state(String context) {
    int end = context.indexOf(' ');
    return end < 0 ? null : context.substring(end + 1);
  }
}
