package dev.quoin.kv.consensus.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How much room the disk of a node has, looked at now and then, so that a full one need not stop
 * the node. Files of the log are written in full when they are made: what fits into them can always
 * be logged, be it a term, a vote, a removal, or what others have committed. What adds data is
 * refused earlier, while the engines still have room to apply it. Thread-safe.
 */
public final class DiskRoom {
  /** With less, the node takes no data and leads nothing if others can. */
  private static final long LEAST_BYTES = 64L << 20;

  /** From here on it does again. */
  private static final long ENOUGH_BYTES = 96L << 20;

  /** With so much the log can begin further files. */
  private static final long PLENTY_BYTES = 256L << 20;

  /** What the log needs for terms, votes and marks until there is room again. */
  private static final long MARGIN_BYTES = 256 << 10;

  /** What must be left in the log for its oldest part to be written again. */
  private static final long CARRYING_BYTES = 8L << 20;

  private final FileStore files;
  private final Path directory;
  private final PhysicalLog log;

  /** Of entries that are on their way into the log. */
  private final AtomicLong promised = new AtomicLong();

  private volatile long usable;
  private volatile long reusable;
  private volatile boolean isShort;

  /** Looks for the first time. */
  public DiskRoom(FileStore files, Path directory, PhysicalLog log) {
    this.files = files;
    this.directory = directory;
    this.log = log;
    look();
  }

  /**
   * Looks how much there is.
   *
   * @throws KvException IO_ERROR if the directory is gone: what is written from now on is lost
   */
  public void look() {
    try {
      usable = files.usableBytes(directory);
    } catch (IOException e) {
      if (!files.exists(directory)) {
        throw KvException.inDoubt(ErrorCode.IO_ERROR, directory + " was removed", e);
      }
      // Whoever writes will see what is wrong with it.
      usable = Long.MAX_VALUE;
    }
    isShort = usable < (isShort ? ENOUGH_BYTES : LEAST_BYTES) - reusable;
  }

  /** Returns whether the file system has so little room that engines should give some back. */
  public boolean isLow() {
    return usable < ENOUGH_BYTES;
  }

  /** Counts room within the files of engines that never shrink them. */
  public void setReusable(long bytes) {
    reusable = bytes;
  }

  /** Returns whether there is too little to take anything that adds data. */
  public boolean isShort() {
    return isShort;
  }

  /** Returns whether entries of so many bytes fit into the log. */
  public boolean hasRoom(long bytes) {
    return fits(promised.get() + bytes);
  }

  /** Keeps room in the log for an entry, until {@link #release}; false if there is none. */
  boolean reserve(long bytes) {
    if (fits(promised.addAndGet(bytes))) {
      return true;
    }
    release(bytes);
    return false;
  }

  void release(long bytes) {
    promised.addAndGet(-bytes);
  }

  private boolean fits(long bytes) {
    return usable >= PLENTY_BYTES || log.roomBytes() - MARGIN_BYTES >= bytes;
  }

  /** Returns whether the log may write again what is needed of its oldest part. */
  public boolean mayCarry() {
    return hasRoom(CARRYING_BYTES);
  }
}
