package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.internal.Share;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The heap budget that all stores of a process share. Indexes and write buffers come first, and
 * change histories and near caches get what they leave. At the limit, a store rejects new keys with
 * {@code NO_SPACE}; it still opens, reads, overwrites and deletes. Thread-safe.
 *
 * <p>The default is half of the maximum heap size, which leaves room for the application.
 *
 * <p>Each class loader that loads Quoin has its own budget.
 */
public final class ProcessMemory {
  /**
   * The last measurements. Weak, so that an abandoned store stops counting once it is collected.
   */
  private static final Map<LongSupplier, Long> USERS = new WeakHashMap<>();

  private static final List<Runnable> EVICTIONS = new CopyOnWriteArrayList<>();

  private static final AtomicLong OLD_INDEX_BYTES = new AtomicLong();

  private static volatile long limitBytes = Share.GUEST_BUDGET.ofHeap();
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
    resizeQueues();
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

  private static synchronized void resizeQueues() {
    Share.setStoredBytes(lastUsedBytes + OLD_INDEX_BYTES.get());
  }

  private static void evict() {
    resizeQueues();
    EVICTIONS.forEach(Runnable::run);
  }

  /** Returns what the latest measurement left for data that can be evicted. Takes no lock. */
  public static long spareBytes() {
    return Math.max(0, limitBytes - lastUsedBytes - OLD_INDEX_BYTES.get());
  }

  /**
   * The old versions of indexes that open snapshots and cursors keep. Histories and caches give way
   * to them, and they give way to new keys, so they are not part of {@link #usedBytes}.
   */
  @Internal
  public static final class OldIndexes {
    private OldIndexes() {}

    /** Records that an engine keeps more, or less if {@code bytes} is negative. */
    public static void add(long bytes) {
      OLD_INDEX_BYTES.addAndGet(bytes);
      resizeQueues();
    }

    /**
     * Measures the stores, shrinks the caches, and returns by how much the old versions exceed
     * their room.
     */
    public static long excessBytes() {
      long limit = limitBytes;
      long margin =
          Share.OLD_INDEX_MARGIN.of(Math.min(limit, Runtime.getRuntime().maxMemory() - limit));
      return OLD_INDEX_BYTES.get() - Math.max(0, limit - usedBytes()) - margin;
    }
  }

  /** The part of the spare memory that the near caches of the process share. */
  @Internal
  public static final class Caches {
    private Caches() {}

    /** Returns their limit, given what the indexes leave. Change histories get the rest. */
    public static long shareOf(long spareBytes) {
      return Share.NEAR_CACHES.of(spareBytes);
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
