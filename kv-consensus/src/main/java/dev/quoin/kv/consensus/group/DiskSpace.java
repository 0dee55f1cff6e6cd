package dev.quoin.kv.consensus.group;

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
  /** Below this much free space, the node rejects new data and gives up leadership if it can. */
  private static final long MIN_FREE_BYTES = 64L << 20;

  /** The free space at which the node accepts new data again. */
  private static final long RESUME_BYTES = 96L << 20;

  /** With this much free space, the log can safely allocate more files. */
  private static final long PLENTY_BYTES = 256L << 20;

  /** The log space reserved for terms, votes and snapshot metadata while the disk is full. */
  private static final long MARGIN_BYTES = 256 << 10;

  /** The log space that compaction needs to copy live records. */
  private static final long COMPACTION_BYTES = 8L << 20;

  private final FileStore files;
  private final Path directory;
  private final PhysicalLog log;

  /** The bytes reserved for proposed entries that are still in flight. */
  private final AtomicLong reserved = new AtomicLong();

  private volatile long usable;
  private volatile long reusable;
  private volatile boolean isFull;

  /** Creates a tracker and takes the first measurement. */
  public DiskSpace(FileStore files, Path directory, PhysicalLog log) {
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
    isFull = usable < (isFull ? RESUME_BYTES : MIN_FREE_BYTES) - reusable;
  }

  /** Returns how many bytes can be added before free space is low. */
  public long spareBytes() {
    return Math.max(0, usable - RESUME_BYTES);
  }

  /** Returns whether free space is low enough that engines should reclaim some. */
  public boolean isLow() {
    return usable < RESUME_BYTES;
  }

  /** Sets the amount of free space inside engine files that never shrink. */
  public void setReusable(long bytes) {
    reusable = bytes;
  }

  /** Returns whether the disk is too full to accept writes that add data. */
  public boolean isFull() {
    return isFull;
  }

  /** Returns whether {@code bytes} of new entries fit in the log. */
  public boolean hasRoom(long bytes) {
    return fits(reserved.get() + bytes);
  }

  /** Reserves log space for an entry until {@link #release}. Returns false if it does not fit. */
  boolean reserve(long bytes) {
    if (fits(reserved.addAndGet(bytes))) {
      return true;
    }
    release(bytes);
    return false;
  }

  void release(long bytes) {
    reserved.addAndGet(-bytes);
  }

  private boolean fits(long bytes) {
    return usable >= PLENTY_BYTES || log.roomBytes() - MARGIN_BYTES >= bytes;
  }

  /** Returns whether the log has enough space for compaction. */
  public boolean canCompact() {
    return hasRoom(COMPACTION_BYTES);
  }
}
