package dev.quoin.kv.spi.trace;

import org.jspecify.annotations.Nullable;

/**
 * Creates the spans of a distributed trace. The kv-opentelemetry module provides an implementation.
 * Implementations must be thread-safe and must not block or throw.
 */
@FunctionalInterface
public interface Tracer {
  /** A tracer that records nothing. Callers skip all tracing work when they have this instance. */
  Tracer NONE = (kind, name, parent) -> Span.NONE;

  /**
   * Starts a span.
   *
   * @param name a short, low-cardinality name for the operation
   * @param parent the {@link Span#context} of the parent span. If null, the span becomes a child of
   *     the calling thread's current span, or starts a new trace.
   * @return the span, or {@link Span#NONE} if it is not recorded
   */
  Span begin(Span.Kind kind, String name, @Nullable String parent);

  /** Returns a tracer that adds the given attribute to every span. */
  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  default Tracer with(String attribute, String value) {
    return this == NONE
        ? NONE
        : (kind, name, parent) -> begin(kind, name, parent).set(attribute, value);
  }
}
