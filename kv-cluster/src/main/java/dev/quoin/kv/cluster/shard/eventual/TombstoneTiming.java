package dev.quoin.kv.cluster.shard.eventual;

import java.time.Duration;

/**
 * The durations that decide when tombstones are purged. They shrink with a short grace period, so
 * that a simulation sees purges.
 *
 * @param grace how long a node that has room keeps tombstones
 */
public record TombstoneTiming(Duration grace) {
  /** Returns the maximum age of a client's stamp. Tombstones are always kept for longer. */
  public Duration maxAge() {
    return scaled(Duration.ofMinutes(5), 2);
  }

  /** Returns an upper bound on the difference between the clocks of two nodes. */
  Duration maxSkew() {
    return scaled(Duration.ofSeconds(10), 3);
  }

  /** Returns the interval between routine sessions with a peer that is in sync. */
  Duration period() {
    return scaled(Duration.ofSeconds(10), 12);
  }

  /**
   * Returns the longest time without a complete session. Under constant writes the digests always
   * differ, so after this time all differences are fetched.
   */
  Duration maxUnsynced() {
    return scaled(Duration.ofMinutes(10), 6);
  }

  private Duration scaled(Duration usual, int divisor) {
    long share = grace.toNanos() / divisor;
    return share < usual.toNanos() ? Duration.ofNanos(share) : usual;
  }
}
