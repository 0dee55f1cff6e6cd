package dev.quoin.kv.cluster.shard.space;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks a node's free disk space, so that a full disk does not stop the node. Log files are
 * preallocated, so terms, votes, deletes and entries committed by other nodes can be logged as long
 * as they fit in those files. Writes that add data are rejected earlier, while the engines still
 * have space to apply them. Thread-safe.
 */
public final class DiskSpace {
  /** Below this much free space, the node gives up leadership and counts as exhausted. */
  private static final long MIN_FREE_BYTES = 40L << 20;

  // The free space at which writes that add data stop. The larger value is for a disk of usual
  // size:
  // it holds the log's next file, one step of compaction and the writes in flight.
  private static final long MIN_RESERVE_BYTES = 64L << 20;
  private static final long RESERVE_BYTES = 144L << 20;

  /** A large store reserves this fraction of its size, for the tombstones of deletes. */
  private static final int DELETE_DIVISOR = 32;

  /** With this much free space, the log can safely allocate more files. */
  private static final long PLENTY_BYTES = 256L << 20;

  /** The log space reserved for terms, votes and snapshot metadata while the disk is full. */
  private static final long MARGIN_BYTES = 256 << 10;

  /** The log space that compaction needs to copy live records. */
  private static final long COMPACTION_BYTES = 8L << 20;

  private final FileStore files;
  private final Path directory;
  private final PhysicalLog log;
  private final long marginBytes;
  private final long compactionBytes;

  /** The bytes reserved for proposed entries that are still in flight. */
  private final AtomicLong reserved = new AtomicLong();

  private volatile long usable;
  private volatile long reusable;
  private volatile long stored;

  /** Creates a tracker for a log with this target size, and takes the first measurement. */
  public DiskSpace(FileStore files, Path directory, PhysicalLog log, long logBytes) {
    this.marginBytes = Math.min(MARGIN_BYTES, logBytes / 2);
    this.compactionBytes = Math.min(COMPACTION_BYTES, logBytes);
    this.files = files;
    this.directory = directory;
    this.log = log;
    refresh();
  }

  /** Measures the free space. Throws IO_ERROR if the directory is gone, as writes would be lost. */
  public void refresh() {
    try {
      usable = files.usableBytes(directory);
    } catch (IOException e) {
      if (!files.exists(directory)) {
        throw KvException.inDoubt(
            ErrorCode.IO_ERROR, "data directory " + directory + " was removed", e);
      }
      // The next write will report the underlying problem.
      usable = Long.MAX_VALUE;
    }
  }

  /**
   * Records the size of the node's files.
   *
   * @param reusableBytes how much of that is free space in engine files that never shrink
   */
  public void setStored(long bytes, long reusableBytes) {
    stored = bytes - reusableBytes;
    reusable = reusableBytes;
  }

  /** Returns how much of the space that the node may use is in use. */
  public Fullness.Use use() {
    long used = stored;
    long total = used + Math.min(usable, Long.MAX_VALUE / 4) + reusable;
    long reserve =
        Math.max(
            Math.max(MIN_RESERVE_BYTES, used / DELETE_DIVISOR), Math.min(RESERVE_BYTES, total / 3));
    return new Fullness.Use(used, total - reserve, reserve - MIN_FREE_BYTES);
  }

  /** Returns the free space below which writes that add data are rejected. */
  public long reserveBytes() {
    return use().headroomBytes() + MIN_FREE_BYTES;
  }

  /** Returns whether the log should reuse its files rather than grow. */
  public boolean isScarce() {
    return usable < PLENTY_BYTES;
  }

  /** Returns whether {@code bytes} of new entries fit in the log. */
  public boolean hasRoom(long bytes) {
    return fits(reserved.get() + bytes);
  }

  /** Reserves log space for an entry until {@link #release}. Returns false if it does not fit. */
  public boolean reserve(long bytes) {
    if (fits(reserved.addAndGet(bytes))) {
      return true;
    }
    release(bytes);
    return false;
  }

  public void release(long bytes) {
    reserved.addAndGet(-bytes);
  }

  private boolean fits(long bytes) {
    return !isScarce() || log.roomBytes() - marginBytes >= bytes;
  }

  /** Returns whether the log has enough space for compaction. */
  public boolean canCompact() {
    return hasRoom(compactionBytes);
  }
}
