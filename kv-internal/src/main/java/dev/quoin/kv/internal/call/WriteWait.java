package dev.quoin.kv.internal.call;

import java.time.Duration;

/**
 * The margins that keep a write from being sent, or started on a node, too late for its response.
 *
 * <p>A write that started just before its deadline would be applied, but its caller would time out
 * before the response arrives. Within the margin, it fails as {@code NOT_APPLIED} instead.
 */
public final class WriteWait {
  private static final int MARGIN_DIVISOR = 20;
  private static final long MAX_MARGIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MIN_MARGIN_NANOS = Duration.ofMillis(250).toNanos();
  private static final long MAX_COMMIT_MARGIN_NANOS = Duration.ofMillis(250).toNanos();

  private WriteWait() {}

  /**
   * Returns the longest wait for room of a write whose deadline is {@code remainingNanos} away. It
   * leaves a twentieth of that time, within fixed bounds: 500 ms of 10 s. A burst may always wait
   * for three quarters.
   *
   * <p>Under an overload that lasts, every call reaches the head of its queue just before its
   * deadline, and responses are slow. An embedded store needs no such limit, because it delivers a
   * late result.
   */
  public static long limitNanos(long remainingNanos) {
    long margin =
        Math.min(Math.max(remainingNanos / MARGIN_DIVISOR, MIN_MARGIN_NANOS), MAX_MARGIN_NANOS);
    return remainingNanos - Math.min(margin, remainingNanos / 4);
  }

  /**
   * Returns the last part of a transaction's timeout, in which it sends no write after a conflict:
   * 250 ms of 10 s.
   *
   * <p>Attempts that keep conflicting continue until the timeout. The store is not overloaded then,
   * so this margin is shorter than that of {@link #limitNanos}. A longer one would fail a slow
   * function whose commit still has time.
   */
  public static long commitMarginNanos(long timeoutNanos) {
    return Math.min(timeoutNanos / MARGIN_DIVISOR, MAX_COMMIT_MARGIN_NANOS);
  }

  /**
   * The same for a Redis command that a node retries, such as {@code EXEC}: 1 s of 10 s. The node
   * runs no application code between two attempts, so a longer margin fails no slow function.
   */
  public static long redisCommitMarginNanos(long timeoutNanos) {
    return timeoutNanos / 10;
  }
}
