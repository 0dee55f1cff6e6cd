package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.spi.internal.annotation.Internal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * The heap budget that all stores of a process share. Indexes and write buffers come first, and
 * change histories and near caches get what they leave. At the limit, a store rejects new keys with
 * {@code NO_SPACE}; it still opens, reads, overwrites and deletes. Thread-safe.
 *
 * <p>The default is half of the maximum heap size, which leaves room for the application.
 */
public final class ProcessMemory {
  /**
   * The last measurements. Weak, so that an abandoned store stops counting once it is collected.
   */
  private static final Map<LongSupplier, Long> USERS = new WeakHashMap<>();

  private static final List<Runnable> EVICTIONS = new CopyOnWriteArrayList<>();

  /** Near caches get 1/CACHE_SHARE of the spare memory. */
  private static final int CACHE_SHARE = 4;

  private static volatile long limitBytes = Runtime.getRuntime().maxMemory() / 2;
  private static volatile long lastUsedBytes;

  private ProcessMemory() {}

  /** Returns the size of the budget. */
  public static long limitBytes() {
    return limitBytes;
  }

  /**
   * Sets the size of the budget, also for stores that are already open.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} unless it is between 1 MiB and the
   *     maximum heap size
   */
  public static void setLimitBytes(long bytes) {
    limitBytes =
        SettingsReader.inRange("limitBytes", bytes, 1 << 20, Runtime.getRuntime().maxMemory());
    evict();
  }

  /**
   * Counts an engine's memory against the budget.
   *
   * @param bytes returns the memory in use, without blocking. The caller must keep it reachable
   */
  public static void register(LongSupplier bytes) {
    synchronized (USERS) {
      long now = bytes.getAsLong();
      lastUsedBytes += now - Objects.requireNonNullElse(USERS.put(bytes, now), 0L);
    }
    evict();
  }

  /** Stops counting memory that was {@linkplain #register registered}. Idempotent. */
  public static void unregister(LongSupplier bytes) {
    synchronized (USERS) {
      lastUsedBytes -= Objects.requireNonNullElse(USERS.remove(bytes), 0L);
    }
  }

  /** Measures the registered memory. The cost grows with the number of open stores. */
  public static long usedBytes() {
    long used = 0;
    synchronized (USERS) {
      for (Map.Entry<LongSupplier, Long> user : USERS.entrySet()) {
        long now = user.getKey().getAsLong();
        user.setValue(now);
        used += now;
      }
      lastUsedBytes = used;
    }
    evict();
    return used;
  }

  private static void evict() {
    EVICTIONS.forEach(Runnable::run);
  }

  /** Returns what the latest measurement left for data that can be evicted. Takes no lock. */
  public static long spareBytes() {
    return Math.max(0, limitBytes - lastUsedBytes);
  }

  /** The part of the spare memory that the near caches of the process share. */
  @Internal
  public static final class Caches {
    private Caches() {}

    /** Returns their limit, given what the indexes leave. Change histories get the rest. */
    public static long shareOf(long spareBytes) {
      return spareBytes / CACHE_SHARE;
    }

    /**
     * Runs a task whenever the spare memory may have shrunk, for the life of the process. An engine
     * may run it while it holds its write lock, so it must not call a store.
     */
    public static void onShrink(Runnable eviction) {
      EVICTIONS.add(eviction);
    }
  }
}
