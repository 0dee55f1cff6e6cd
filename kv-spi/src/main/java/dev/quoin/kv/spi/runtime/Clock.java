package dev.quoin.kv.spi.runtime;

/** A source of monotonic and wall-clock time. Implementations must be thread-safe. */
public interface Clock {
  /** Returns monotonic nanoseconds from an arbitrary origin, for measuring durations. */
  long nanos();

  /** Returns milliseconds since the Unix epoch. This may jump, so use it only for timestamps. */
  long wallMillis();

  /**
   * Returns whether {@link #wallMillis} can be trusted. It is false while a correction may still
   * come, such as before a newly started node has compared its clock with those of its peers.
   */
  default boolean isSettled() {
    return true;
  }
}
