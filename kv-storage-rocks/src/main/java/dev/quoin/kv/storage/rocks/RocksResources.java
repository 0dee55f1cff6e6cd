package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.MachineMemory;
import org.jspecify.annotations.Nullable;
import org.rocksdb.DBOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * Native memory shared by any number of engines in one process: a block cache and a budget for
 * memtables (unflushed writes), bounded together by the sum of their sizes. Cached blocks may fill
 * the part of the budget that memtables leave unused. RocksDB's background threads are always
 * shared by the whole process. Thread-safe.
 *
 * <p>The creator must close this object when it will open no more engines with it. Engines that are
 * still open keep using the memory, which is freed when the last of them closes. Engines opened
 * without explicit resources share a default instance of {@value #DEFAULT_CACHE_BYTES} + {@value
 * #DEFAULT_WRITE_BUFFER_BYTES} bytes, which exists while any of them is open. It is smaller if the
 * maximum heap size leaves less than 1 GiB of the machine's or container's memory.
 */
public final class RocksResources implements AutoCloseable {
  /**
   * The largest block cache size, in bytes, shared by engines opened without explicit resources.
   */
  public static final long DEFAULT_CACHE_BYTES = 256L << 20;

  /** The largest memtable budget, in bytes, shared by engines opened without explicit resources. */
  public static final long DEFAULT_WRITE_BUFFER_BYTES = 256L << 20;

  /** What the JVM, RocksDB's own threads and the allocator's gaps take outside the heap. */
  private static final long OVERHEAD_BYTES = 256L << 20;

  private static final long MIN_DEFAULT_BYTES = 16L << 20;

  /** Holds the largest filter of a table file, unless its entries are tiny and compress well. */
  private static final long MIN_SHARD_BYTES = 16L << 20;

  static final long DEFAULT_SHARE_BYTES =
      share(MachineMemory.totalBytes(), Runtime.getRuntime().maxMemory());

  private static @Nullable RocksResources defaultInstance;

  private final boolean isReduced;
  private final LRUCache cache;
  private final WriteBufferManager writeBuffers;
  private final NativeObjects natives = new NativeObjects();

  /** The part of the memtable budget that is left for {@link MemtableFilters}. */
  private long filterBytesLeft;

  private int references = 1;
  private boolean closed;

  /**
   * Creates a block cache and a memtable budget.
   *
   * @param cacheBytes the size of the block cache, including indexes and filters
   * @param writeBufferBytes the total size of unflushed writes in all engines at which RocksDB
   *     starts to flush memtables
   * @throws KvException INVALID_ARGUMENT if either size is below 1 MiB
   */
  public RocksResources(long cacheBytes, long writeBufferBytes) {
    this(cacheBytes, writeBufferBytes, false);
  }

  private RocksResources(long cacheBytes, long writeBufferBytes, boolean isReduced) {
    this.isReduced = isReduced;
    checkSize("cacheBytes", cacheBytes);
    checkSize("writeBufferBytes", writeBufferBytes);
    NativeLibrary.load();
    filterBytesLeft = writeBufferBytes / 8;
    // Memtables are charged to the cache, so its capacity bounds both.
    long bytes = cacheBytes + writeBufferBytes;
    // RocksDB would divide a small cache into shards of 512 KiB. A filter that exceeds a shard is
    // never kept, so each get would read all of it.
    int shardBits =
        isReduced ? 63 - Long.numberOfLeadingZeros(Math.max(1, bytes / MIN_SHARD_BYTES)) : -1;
    cache = natives.own(new LRUCache(bytes, shardBits, false, 0.5));
    writeBuffers = natives.own(new WriteBufferManager(writeBufferBytes, cache));
  }

  /** Stops new engines from using these resources; open engines are unaffected. Idempotent. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      release();
    }
  }

  /**
   * Adds a reference to {@code chosen}, or to the default resources if it is null, and returns
   * them. The caller must call {@link #release}.
   */
  static RocksResources acquire(@Nullable RocksResources chosen) {
    if (chosen != null) {
      chosen.retain();
      return chosen;
    }
    synchronized (RocksResources.class) {
      RocksResources found = defaultInstance;
      if (found == null || !found.tryRetain()) {
        found = byDefault(DEFAULT_SHARE_BYTES);
        found.retain();
        // Drop the creator's reference, so that only engines keep the default instance alive.
        found.release();
        defaultInstance = found;
      }
      return found;
    }
  }

  /** Returns new default resources for a {@link #share}. */
  static RocksResources byDefault(long shareBytes) {
    return shareBytes < DEFAULT_CACHE_BYTES
        ? new RocksResources(shareBytes, shareBytes, true)
        : new RocksResources(DEFAULT_CACHE_BYTES, DEFAULT_WRITE_BUFFER_BYTES);
  }

  /**
   * Returns the most that the cache or the memtables may take by default. A third share remains,
   * because the allocator keeps memory that has been freed. A heap that may grow to nearly all
   * memory is not expected to.
   */
  static long share(long memoryBytes, long heapBytes) {
    long spare = Math.max(memoryBytes - heapBytes, memoryBytes / 8);
    return Math.max(MIN_DEFAULT_BYTES, (spare - OVERHEAD_BYTES) / 3);
  }

  /** Drops a reference, and frees the memory if it was the last. */
  synchronized void release() {
    if (--references == 0) {
      natives.close();
    }
  }

  synchronized boolean reserveFilter(long bytes) {
    boolean fits = bytes <= filterBytesLeft;
    filterBytesLeft -= fits ? bytes : 0;
    return fits;
  }

  synchronized void releaseFilter(long bytes) {
    filterBytesLeft += bytes;
  }

  /** Returns whether these are default resources that little memory has made smaller. */
  boolean isReduced() {
    return isReduced;
  }

  LRUCache cache() {
    return cache;
  }

  void applyTo(DBOptions options) {
    options.setWriteBufferManager(writeBuffers);
  }

  private synchronized void retain() {
    if (closed || !tryRetain()) {
      throw KvException.notApplied(
          ErrorCode.CLOSED, "cannot open an engine with RocksResources that are closed");
    }
  }

  private synchronized boolean tryRetain() {
    if (references == 0) {
      return false;
    }
    references++;
    return true;
  }

  private static void checkSize(String name, long bytes) {
    if (bytes < 1 << 20) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, name + ": " + bytes + " (expected: >= 1048576)");
    }
  }
}
