package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.spi.message.Arguments;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A record in the store that expires unless a lease renews it. Thread-safe. */
abstract class Renewable {
  /** The result of a renewal. */
  enum RenewalResult {
    /** The record exists and was renewed. */
    RENEWED,
    /** The record no longer exists, but the lease remains valid. */
    GONE,
    /** The record no longer exists, and the lease is lost as a result. */
    LOST
  }

  private final long timeNanos;
  private long endNanos;

  /**
   * Creates an instance after the record was successfully written.
   *
   * @param sentNanos when that write was sent, which is before the store starts counting the expiry
   */
  Renewable(Duration time, long sentNanos) {
    this.timeNanos = time.toNanos();
    this.endNanos = sentNanos + timeNanos;
  }

  /** Returns how long the record is guaranteed not to expire; negative once that time is over. */
  final synchronized long leftNanos(long now) {
    return endNanos - now;
  }

  /** Records a successful renewal that was sent at {@code sentNanos}. */
  synchronized void markRenewed(long sentNanos) {
    endNanos = Math.max(endNanos - sentNanos, timeNanos) + sentNanos;
  }

  /** Returns whether the lease becomes invalid if this record expires. */
  abstract boolean isEssential();

  /** Returns whether this record backs a held lock, permit or leadership. */
  abstract boolean isHeld();

  /** Renews the record. The future fails if the outcome is unknown. */
  abstract CompletableFuture<RenewalResult> renew(Duration timeout);

  /** Returns why the lease was lost, after a renewal has returned {@code LOST}. */
  abstract String lossReason();

  /** Returns the timeout of the calls to this record's keyspace. */
  abstract Duration timeout();

  /**
   * Deletes the record from the store. Blocks until at most {@code wait} after {@code beganNanos},
   * and continues in the background if it fails.
   */
  abstract void remove(long beganNanos, Duration wait);

  /**
   * Returns the timeout for a removal that a caller waits for. It is positive unless the record may
   * have expired, so that a caller without time left gets a failure.
   */
  final Duration removalTimeout(long beganNanos, Duration wait, long now) {
    long left = Math.max(1, Arguments.nanos(wait) - (now - beganNanos));
    return Duration.ofNanos(Math.min(left, leftNanos(now)));
  }
}
