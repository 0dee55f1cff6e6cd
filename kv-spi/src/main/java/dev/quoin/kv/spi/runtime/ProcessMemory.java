package dev.quoin.kv.spi.runtime;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;

/**
 * The heap budget that all stores of a process share. Indexes and write buffers come first, and
 * change histories get what they leave. At the limit, a store rejects new keys with {@code
 * NO_SPACE}; it still opens, reads, overwrites and deletes. Thread-safe.
 *
 * <p>The default is half of the maximum heap size, which leaves room for the application.
 */
public final class ProcessMemory {
  /** Weak, so that an abandoned store stops counting once it is collected. */
  private static final Set<LongSupplier> USERS = Collections.newSetFromMap(new WeakHashMap<>());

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
  }

  /**
   * Counts an engine's memory against the budget.
   *
   * @param bytes returns the memory in use, without blocking. The caller must keep it reachable
   */
  public static synchronized void register(LongSupplier bytes) {
    USERS.add(bytes);
    usedBytes();
  }

  /** Stops counting memory that was {@linkplain #register registered}. Idempotent. */
  public static synchronized void unregister(LongSupplier bytes) {
    USERS.remove(bytes);
    usedBytes();
  }

  /** Measures the registered memory. The cost grows with the number of open stores. */
  public static synchronized long usedBytes() {
    long used = 0;
    for (LongSupplier user : USERS) {
      used += user.getAsLong();
    }
    lastUsedBytes = used;
    return used;
  }

  /** Returns what the latest measurement left for data that can be evicted. Takes no lock. */
  public static long spareBytes() {
    return Math.max(0, limitBytes - lastUsedBytes);
  }
}
