package dev.quoin.kv.jcache;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Skips the refresh of an entry that this process has just refreshed. Each refresh gives the entry
 * a new version, so the readers of a popular entry would make all conditional writes of it fail.
 * Thread-safe.
 */
final class RecentRefreshes {
  /** A refresh is skipped if it would move the expiry by less than this part of the lifetime. */
  private static final int LIFETIME_DIVISOR = 100;

  /** A refresh displaces the other one in its slot, which only costs that entry a write. */
  private static final int SLOTS = 256;

  private record Refresh(long write, Expiry expiry, long atMillis) {}

  private final AtomicReferenceArray<@Nullable Refresh> slots = new AtomicReferenceArray<>(SLOTS);
  private final Clock clock;

  RecentRefreshes(Clock clock) {
    this.clock = clock;
  }

  /** {@code write} identifies the entry and its value. */
  void runUnlessRecent(long write, Expiry expiry, Runnable refresh) {
    int slot = Math.floorMod(write, SLOTS);
    Refresh own = new Refresh(write, expiry, clock.wallMillis());
    Refresh last = slots.get(slot);
    if (last != null && last.write == write && last.expiry.equals(expiry)) {
      long age = own.atMillis - last.atMillis;
      long lifetime = expiry instanceof Expiry.After after ? after.millis() : Long.MAX_VALUE;
      if (age >= 0 && age < lifetime / LIFETIME_DIVISOR && !(expiry instanceof Expiry.At)) {
        return;
      }
    }
    refresh.run();
    slots.set(slot, own);
  }
}
