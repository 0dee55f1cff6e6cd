package dev.quoin.kv.internal.concurrent;

import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.time.Duration;

/**
 * Exponential backoff with jitter. The delay doubles up to a maximum, and the actual value is drawn
 * from the upper half of that range, so that clients that failed together do not retry together.
 */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 30;

  private final long firstNanos;
  private final long maxNanos;
  private final RandomSource random;

  public Backoff(Duration first, Duration max, RandomSource random) {
    this.firstNanos = first.toNanos();
    this.maxNanos = Arguments.nanos(max);
    this.random = random;
  }

  /** Returns the delay after one or more consecutive failures. */
  public Duration pause(int failures) {
    return Duration.ofNanos(pauseNanos(failures));
  }

  /** Returns {@link #pause} in nanoseconds. */
  public long pauseNanos(int failures) {
    // The mask handles a count that has overflowed.
    int doublings = Math.min((failures - 1) & Integer.MAX_VALUE, MAX_DOUBLINGS);
    long ceiling = firstNanos > maxNanos >> doublings ? maxNanos : firstNanos << doublings;
    long half = ceiling / 2;
    return half + Math.floorMod(random.nextLong(), ceiling - half + 1);
  }
}
