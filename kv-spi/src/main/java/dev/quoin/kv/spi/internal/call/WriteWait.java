package dev.quoin.kv.spi.internal.call;

import java.time.Duration;

/**
 * The limit on how long a write may wait for room before it is sent to a node, or started there.
 *
 * <p>Under an overload that lasts, every call reaches the head of its queue just before its
 * deadline. A write that started then would be applied, but its caller would time out before the
 * response arrives. The wait therefore ends early enough for a response, and the write fails as
 * {@code NOT_APPLIED}. An embedded store needs no such limit, because it delivers a late result.
 */
public final class WriteWait {
  private static final long MAX_MARGIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MIN_MARGIN_NANOS = Duration.ofMillis(250).toNanos();

  private WriteWait() {}

  /**
   * Returns the longest wait of a write whose deadline is {@code remainingNanos} away. It leaves a
   * twentieth of that time, within fixed bounds. A burst may always wait for three quarters.
   */
  public static long limitNanos(long remainingNanos) {
    long margin = Math.min(Math.max(remainingNanos / 20, MIN_MARGIN_NANOS), MAX_MARGIN_NANOS);
    return remainingNanos - Math.min(margin, remainingNanos / 4);
  }
}
