package dev.quoin.kv.internal.engine;

import dev.quoin.kv.spi.internal.MachineMemory;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;

/**
 * Compares the mapped stores of this process with the memory for the page cache. Thread-safe.
 *
 * <p>A page fault reads the device's whole read-ahead window, often hundreds of KiB. That is the
 * quickest way to warm stores that fit in memory. For larger ones, it evicts useful pages. The
 * stores count together, because each shard has its own engine.
 */
public final class PageCache {
  /** Up to this size, the stores are taken to fit without a look at the memory. */
  private static final long SMALL_BYTES = 16 << 20;

  private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

  /** Weak, so that an abandoned store stops counting once it is collected. */
  private static final Set<LongSupplier> STORES = Collections.newSetFromMap(new WeakHashMap<>());

  private static volatile boolean holdsAll = true;
  private static volatile long validUntilNanos = nanos();

  private PageCache() {}

  /**
   * Counts a store.
   *
   * @param bytes returns the size of its files, without blocking. The caller must keep it reachable
   */
  public static synchronized void register(LongSupplier bytes) {
    STORES.add(bytes);
    validUntilNanos = nanos();
  }

  /** Stops counting a store. Idempotent. */
  public static synchronized void unregister(LongSupplier bytes) {
    STORES.remove(bytes);
    validUntilNanos = nanos();
  }

  /** Returns whether all stores fit in memory. The answer may be a second old. */
  public static boolean holdsAllStores() {
    if (nanos() - validUntilNanos >= 0) {
      measure();
    }
    return holdsAll;
  }

  private static synchronized void measure() {
    if (nanos() - validUntilNanos >= 0) {
      long stored = STORES.stream().mapToLong(LongSupplier::getAsLong).sum();
      holdsAll = stored <= SMALL_BYTES || stored <= MachineMemory.cacheBytes();
      validUntilNanos = nanos() + PERIOD_NANOS;
    }
  }

  private static long nanos() {
    return Platform.system().clock().nanos();
  }
}
