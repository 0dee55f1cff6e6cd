package dev.quoin.kv.spi.trace;

import dev.quoin.kv.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * An operation in progress within a trace. Implementations must be thread-safe and must not block
 * or throw. Calls after {@link #end} are ignored.
 */
public interface Span {
  /** A span that records nothing. */
  Span NONE =
      new Span() {
        @Override
        public @Nullable String context() {
          return null;
        }

        @Override
        public Span set(String attribute, String value) {
          return this;
        }

        @Override
        public Span set(String attribute, long value) {
          return this;
        }

        @Override
        public void failedAttempt(ErrorCode code) {}

        @Override
        public void end(@Nullable ErrorCode failure) {}
      };

  /** The role of a span in a remote call. */
  enum Kind {
    /** The span covers a request to another process. */
    CLIENT,
    /** The span covers the handling of a request from another process. */
    SERVER,
    /** The span covers work within this process. */
    INTERNAL
  }

  /**
   * Returns the context to propagate to child spans: the W3C {@code traceparent}, followed by a
   * space and the {@code tracestate} if there is one. Returns null if children should not be
   * recorded.
   */
  @Nullable String context();

  /** Sets a string attribute. Never record a stored key or value in an attribute. */
  Span set(String attribute, String value);

  /** Sets a numeric attribute. */
  Span set(String attribute, long value);

  /** Records that an attempt failed and will be retried. */
  void failedAttempt(ErrorCode code);

  /**
   * Ends this span.
   *
   * @param failure the error code, or null on success
   */
  void end(@Nullable ErrorCode failure);
}
