package dev.quoin.kv.spi.runtime;

/** Where time comes from. Thread-safe. */
public interface Clock {
  /** Returns nanoseconds from an arbitrary origin, never going back: for measuring durations. */
  long nanos();

  /** Returns milliseconds since 1970 in UTC, which may jump: for timestamps only. */
  long wallMillis();

  /**
   * Returns false while {@link #wallMillis} may still be corrected, as just after a node has
   * started and before it has compared its clock with those of others.
   */
  default boolean isSettled() {
    return true;
  }
}
