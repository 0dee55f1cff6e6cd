package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.engine.IndexFullException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Enforces the engine's own memory limit and {@link ProcessMemory} on the indexes, including room
 * for one old version of the trees; see {@link TreeVersions}. Warns at 80% of the limit, and
 * rejects new keys at the limit; existing keys can still be read, overwritten and deleted. Guarded
 * by the write lock.
 */
public final class IndexBudget {
  /** Maximum number of new keys admitted before memory usage is recomputed. */
  private static final int PERIOD = 1024;

  /** Estimated memory per new key, including its copy in an old version. */
  private static final int BYTES_PER_NEW_KEY = 64;

  /** Estimated memory that a pending delta entry adds to the trees. */
  private static final int BYTES_PER_PENDING_ENTRY = 24;

  private final long ownLimit;
  private final TableCatalog tables;
  private final Merger merger;
  private final Delta delta;
  private final StorageListener listener;
  private final LongSupplier memory = this::indexBytes;
  private long allowance;
  private volatile boolean warned;
  private volatile boolean ownLimitOnly;
  private volatile boolean admitsAll;

  public IndexBudget(
      long ownLimit, TableCatalog tables, Merger merger, Delta delta, StorageListener listener) {
    this.ownLimit = ownLimit;
    this.tables = tables;
    this.merger = merger;
    this.delta = delta;
    this.listener = listener;
    ProcessMemory.register(memory);
  }

  /**
   * Exempts the engine from the process's budget. Its indexes still leave less for other stores.
   */
  public void useOwnLimitOnly() {
    ownLimitOnly = true;
  }

  /** Only warns from now on, because a replica must apply every committed entry. */
  public void admitAll() {
    admitsAll = true;
  }

  public void close() {
    ProcessMemory.unregister(memory);
  }

  /**
   * Returns the memory used by all indexes, including what the pending delta will add. Needs no
   * lock.
   */
  public long indexBytes() {
    long bytes = merger.latest().bytes() + delta.pending() * BYTES_PER_PENDING_ENTRY;
    for (MmapTable table : tables.all()) {
      bytes += table.index.bytes();
    }
    return bytes;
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

  /**
   * Accounts for {@code newKeys} new keys, or throws NO_SPACE if they would exceed the limit.
   *
   * @param essential whether the keys are metadata of an overwrite, such as the record of a renewed
   *     expiry. They may exceed the limit by an eighth
   */
  public void admit(int newKeys, boolean essential) {
    if (newKeys <= allowance) {
      allowance -= newKeys;
      return;
    }
    if (admitsAll) {
      warn(peakBytes(), ownLimit);
      allowance = PERIOD;
      return;
    }
    long own = indexBytes();
    long left = Math.max(0, ProcessMemory.limitBytes() - ProcessMemory.usedBytes() + own);
    long limit = ownLimitOnly ? ownLimit : Math.min(ownLimit, left);
    long added = (long) newKeys * BYTES_PER_NEW_KEY;
    long tolerance = essential ? limit / 8 : 0;
    long used = peakBytes();
    if (used + added - limit > tolerance) {
      // Pending deletes and overwrites count as new keys until they are merged.
      merger.tryMerge();
      used = peakBytes();
    }
    warn(used, limit);
    long needed = used + added;
    if (needed - limit > tolerance) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE, refusal(used, limit), new IndexFullException());
    }
    allowance = Math.min(PERIOD, (limit - needed) / BYTES_PER_NEW_KEY);
  }

  /** Returns the memory needed with one old version of the trees. Needs no lock. */
  public long peakBytes() {
    return indexBytes() + merger.latest().bytes() + delta.pending() * BYTES_PER_PENDING_ENTRY;
  }

  /** Returns whether the index is near its limit. Needs no lock. */
  public boolean isLow() {
    return warned;
  }

  private void warn(long used, long limit) {
    boolean low = used > limit / 5 * 4;
    if (low && !warned) {
      listener.indexMemoryLow(used, limit);
    }
    warned = low || (warned && used > limit / 5 * 3); // hysteresis avoids repeated warnings
  }

  private String refusal(long used, long limit) {
    long keys = Math.max(1, tables.entries());
    return ("the index of %s keys, in which an expiry is a key of its own, needs %s bytes of memory (%s per key) and has reached its limit"
            + " of %s bytes; delete entries, raise the heap size or %s, or use the engine rocks, which keeps its index on disk")
        .formatted(
            keys,
            used,
            used / keys,
            limit,
            limit == ownLimit ? "index-memory-bytes" : "the budget of the process (ProcessMemory)");
  }
}
