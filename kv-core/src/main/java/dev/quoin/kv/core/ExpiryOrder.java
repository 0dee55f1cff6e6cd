package dev.quoin.kv.core;

import dev.quoin.kv.core.entry.HybridLogicalClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Orders the expiries of an embedded store with its writes in flight. Thread-safe.
 *
 * <p>A write judges entries at one instant, but becomes visible later. If it found an entry alive,
 * it precedes that entry's expiry, and may even cancel it. Other writers wait for its locks. A
 * reader takes no lock, so it may report an expiry only once that is <i>settled</i>: the clock has
 * passed it, and no write in flight precedes it.
 *
 * <p>A write registers before it reads the clock, and a reader reads the clock before the
 * registrations. A write that the reader misses therefore has a later instant. All times are in
 * milliseconds since 1970.
 */
final class ExpiryOrder {
  /** The registration of a write that precedes no expiry. */
  static final long NONE = Long.MAX_VALUE;

  private final StripedLocks locks;
  private final HybridLogicalClock time;

  /** For each stripe, the earliest expiry that the write which holds it may precede. */
  private final AtomicLongArray earliest = new AtomicLongArray(StripedLocks.STRIPES);

  private final AtomicLong settled = new AtomicLong();
  private final AtomicLong lateWrites = new AtomicLong();

  ExpiryOrder(StripedLocks locks, HybridLogicalClock time) {
    this.locks = locks;
    this.time = time;
    for (int stripe = 0; stripe < earliest.length(); stripe++) {
      earliest.set(stripe, NONE);
    }
  }

  /** Registers a write that is about to read the clock, under one of the stripes that it holds. */
  void register(int stripe) {
    earliest.set(stripe, HybridLogicalClock.millis(time.last()) + 1);
  }

  /** Narrows a registration to the expiries from {@code endMillis} on. */
  void narrow(int stripe, long endMillis) {
    earliest.set(stripe, endMillis);
  }

  /** Ends the registration of a write that precedes the expiries from {@code endMillis} on. */
  void unregister(int stripe, long endMillis) {
    if (endMillis <= HybridLogicalClock.millis(time.last())) {
      lateWrites.incrementAndGet();
    }
    earliest.set(stripe, NONE);
  }

  /** Returns how many writes were still in flight at an expiry that they precede. */
  long lateWrites() {
    return lateWrites.get();
  }

  /** Returns the time up to which all expiries are settled. Does not block. */
  long settledMillis() {
    long millis = HybridLogicalClock.millis(time.now());
    if (settled.get() >= millis) {
      return millis;
    }
    for (int stripe = 0; stripe < earliest.length(); stripe++) {
      millis = Math.min(millis, earliest.get(stripe) - 1);
    }
    return settled.accumulateAndGet(millis, Math::max);
  }

  /** Waits until an expiry that the clock has passed is settled. Call it without key locks. */
  void awaitSettled(long endMillis, Deadline deadline) {
    if (endMillis <= settledMillis()) {
      return;
    }
    for (int stripe = 0; stripe < earliest.length(); stripe++) {
      if (earliest.get(stripe) <= endMillis) {
        locks.awaitRelease(stripe, deadline);
      }
    }
  }
}
