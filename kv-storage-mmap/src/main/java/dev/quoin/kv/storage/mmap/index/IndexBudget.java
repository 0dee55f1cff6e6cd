package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Enforces the memory limit of the indexes, including the worst-case copy of the trees made by a
 * merge. Warns at 80% of the limit, and rejects new keys at the limit; existing keys can still be
 * read, overwritten and deleted. Guarded by the write lock.
 */
public final class IndexBudget {
  /** Maximum number of new keys admitted before memory usage is recomputed. */
  private static final int PERIOD = 1024;

  /** Estimated memory per new key, including its copy during the next merge. */
  private static final int BYTES_PER_NEW_KEY = 64;

  private final long limit;
  private final LongSupplier indexBytes;
  private final LongSupplier entries;
  private final StorageListener listener;
  private long allowance;
  private volatile boolean warned;

  public IndexBudget(
      long limit, LongSupplier indexBytes, LongSupplier entries, StorageListener listener) {
    this.limit = limit;
    this.indexBytes = indexBytes;
    this.entries = entries;
    this.listener = listener;
  }

  /** Returns the exception for a store whose index does not fit in this JVM's heap. */
  public static KvException noHeap(Path directory, Throwable cause) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "the index of %s does not fit in the heap of %s MiB (it needs about 30 bytes per key);"
                .formatted(directory, Runtime.getRuntime().maxMemory() >> 20)
            + " increase the heap with -Xmx",
        cause);
  }

  /** Accounts for {@code newKeys} new keys, or throws NO_SPACE if they would exceed the limit. */
  public void admit(int newKeys) {
    if (newKeys <= allowance) {
      allowance -= newKeys;
      return;
    }
    if (newKeys == 0) {
      return;
    }
    long used = indexBytes.getAsLong();
    warn(used);
    long needed = used + (long) newKeys * BYTES_PER_NEW_KEY;
    if (needed > limit) {
      throw KvException.notApplied(ErrorCode.NO_SPACE, refusal(used));
    }
    allowance = Math.min(PERIOD, (limit - needed) / BYTES_PER_NEW_KEY);
  }

  /** Returns whether the index is near its limit. Needs no lock. */
  public boolean isLow() {
    return warned;
  }

  private void warn(long used) {
    boolean low = used > limit / 5 * 4;
    if (low && !warned) {
      listener.indexMemoryLow(used, limit);
    }
    warned = low || (warned && used > limit / 5 * 3); // hysteresis avoids repeated warnings
  }

  private String refusal(long used) {
    long keys = Math.max(1, entries.getAsLong());
    return ("the index of %s keys needs %s bytes of memory (%s per key) and has reached its limit"
            + " of %s bytes; to store more keys, raise index-memory-bytes or the heap size")
        .formatted(keys, used, used / keys, limit);
  }
}
