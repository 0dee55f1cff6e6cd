package dev.quoin.kv.spi.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Something in the store that expires unless a lease renews it. Thread-safe. */
abstract class Renewable {
  /** What a renewal found. */
  enum Found {
    /** It was there, and is renewed. */
    RENEWED,
    /** It is gone, and the lease goes on without it. */
    GONE,
    /** It is gone, and so is the lease. */
    LOST
  }

  private final long timeNanos;
  private long endNanos;

  /**
   * Creates it after a successful write.
   *
   * @param sentNanos when that write was sent; the store starts counting later
   */
  Renewable(Duration time, long sentNanos) {
    this.timeNanos = time.toNanos();
    this.endNanos = sentNanos + timeNanos;
  }

  /** Returns for how long it certainly exists, unless it is removed; negative once that is over. */
  final synchronized long leftNanos(long now) {
    return endNanos - now;
  }

  /** Records a successful renewal that was sent at {@code sentNanos}. */
  final synchronized void written(long sentNanos) {
    endNanos = Math.max(endNanos - sentNanos, timeNanos) + sentNanos;
  }

  /** Returns whether the lease is valid only as long as this exists. */
  abstract boolean isEssential();

  /** Returns whether a lock, permit or leadership is held through this. */
  abstract boolean isHeld();

  /** Renews it. The future fails if the outcome is unknown. */
  abstract CompletableFuture<Found> renew(Duration timeout);

  /** Returns why the lease is lost, after {@link Found#LOST}. */
  abstract String loss();

  /** Removes it from the store. Blocks. */
  abstract void remove();
}
