package dev.quoin.kv.client.call;

import dev.quoin.kv.spi.runtime.RandomSource;
import java.time.Duration;

/**
 * Pauses that double up to a longest one; of each, the second half is random, so that clients that
 * failed together do not come back together.
 */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 30;

  private final long firstNanos;
  private final long longestNanos;
  private final RandomSource random;

  public Backoff(Duration first, Duration longest, RandomSource random) {
    this.firstNanos = first.toNanos();
    this.longestNanos = longest.toNanos();
    this.random = random;
  }

  /** Returns the pause after so many failures in a row, from 1. */
  public long pauseNanos(int failures) {
    int doublings = Math.min(failures - 1, MAX_DOUBLINGS);
    long whole = firstNanos > longestNanos >> doublings ? longestNanos : firstNanos << doublings;
    long half = whole / 2;
    return half + Math.floorMod(random.nextLong(), whole - half + 1);
  }
}
