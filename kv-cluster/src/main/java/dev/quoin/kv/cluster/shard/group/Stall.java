package dev.quoin.kv.cluster.shard.group;

import java.time.Duration;

/**
 * Detects that a counter of progress stands still although there is work. {@link #tick} must not be
 * called concurrently.
 */
final class Stall {
  /** A pause of the whole process looks like a stall, but not for this many ticks. */
  private static final int MIN_TICKS = 3;

  private static final long NONE = -1;

  private final long timeoutNanos;

  // The progress at which work has been waiting, since when, and for how many ticks.
  private long waitingAt = NONE;
  private long sinceNanos;
  private int ticks;

  private volatile long stalledAt = NONE;

  Stall(Duration timeout) {
    this.timeoutNanos = timeout.toNanos();
  }

  void tick(boolean hasWork, long progress, long nowNanos) {
    if (!hasWork || progress != waitingAt) {
      waitingAt = hasWork ? progress : NONE;
      sinceNanos = nowNanos;
      ticks = 0;
      stalledAt = NONE;
    } else if (++ticks >= MIN_TICKS && nowNanos - sinceNanos >= timeoutNanos) {
      stalledAt = progress;
    }
  }

  /** Returns whether the work has stalled, and has not advanced since. */
  boolean isAt(long progress) {
    return progress == stalledAt;
  }
}
