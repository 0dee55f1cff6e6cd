package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDBException;

/**
 * Keeps RocksDB from meeting a full disk, after which it takes no write for seconds, a delete
 * neither. What adds data is refused as long as there is not room for it, for all that has still to
 * be flushed, and a margin; what removes data may use the margin. If somebody else fills the disk
 * to the last byte, a {@link SpaceReserve} gives way, which is enough to open a store and to delete
 * from it.
 */
final class DiskSpace {
  private static final int RESERVE_BYTES = 1 << 20;

  /** For new logs, manifests and options, for deletes and for what others write meanwhile. */
  private static final long MARGIN_BYTES = 4 << 20;

  /** Below this nothing can be written for certain. */
  private static final long LEAST_BYTES = 256 << 10;

  /** With so much room it is enough to look once a second. */
  private static final long PLENTY_BYTES = 4L << 30;

  private static final long SELDOM_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long OFTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** RocksDB looks every 5 seconds whether a disk that was full has room again. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

  /** Writes that remove data. */
  interface Removal {
    void run() throws RocksDBException;
  }

  private final FileStore files;
  private final Path directory;
  private final Clock clock;
  private final SpaceReserve reserve;

  /** How many bytes in memory have still to be flushed. */
  private final LongSupplier unflushed;

  /**
   * What may be written before the next look. Without a lock: a write that another thread's update
   * hides is made up for by the margin.
   */
  private long credit;

  private volatile long lookAgainAt;

  DiskSpace(FileStore files, Path directory, Clock clock, LongSupplier unflushed) {
    this.files = files;
    this.directory = directory;
    this.clock = clock;
    this.unflushed = unflushed;
    this.lookAgainAt = clock.nanos();
    try {
      this.reserve = new SpaceReserve(files, directory, RESERVE_BYTES);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Gives up the reserve where without it a store could not even be opened. */
  static void beforeOpening(FileStore files, Path directory) throws IOException {
    if (files.exists(directory) && files.usableBytes(directory) < LEAST_BYTES) {
      files.delete(directory.resolve(SpaceReserve.NAME));
    }
  }

  /**
   * Lets a write pass that adds data.
   *
   * @throws KvException NO_SPACE, NOT_APPLIED
   */
  void checkRoomFor(long bytes) {
    long left = credit - bytes;
    if (left < 0 || clock.nanos() - lookAgainAt >= 0) {
      look(bytes);
    } else {
      credit = left;
    }
  }

  /**
   * Removes data, with the reserve if need be. Where a compaction has taken the room for a moment,
   * it is tried again: a removal may be repeated.
   *
   * @throws KvException NO_SPACE, NOT_APPLIED
   */
  void remove(Removal removal) throws RocksDBException {
    long began = clock.nanos();
    while (true) {
      checkRoomToDelete();
      try {
        removal.run();
        return;
      } catch (RocksDBException e) {
        if (RocksErrors.codeOf(e) != ErrorCode.NO_SPACE || clock.nanos() - began > TIMEOUT_NANOS) {
          throw e;
        }
        credit = 0;
        pause();
      }
    }
  }

  /** Makes room for what is small and must be written, with the reserve if need be. */
  void checkRoomToDelete() {
    if (credit > 0 && clock.nanos() - lookAgainAt < 0) {
      return;
    }
    long began = clock.nanos();
    try {
      while (usableBytes() < LEAST_BYTES) {
        if (!reserve.giveWay()) {
          if (clock.nanos() - began > TIMEOUT_NANOS) {
            throw full(LEAST_BYTES);
          }
          pause();
        }
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void pause() {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(this, OFTEN_NANOS);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether everything in memory can be flushed. */
  boolean hasRoomToFlush() {
    return hasRoomToFlushAnd(0);
  }

  /** Returns whether there is room for so many bytes more than {@link #hasRoomToFlush} asks for. */
  boolean hasRoomToFlushAnd(long bytes) {
    return usableBytes() >= unflushed.getAsLong() + LEAST_BYTES + bytes;
  }

  private synchronized void look(long bytes) {
    long needed = MARGIN_BYTES + unflushed.getAsLong() + 2 * bytes;
    long usable = usableBytes();
    if (usable < needed) {
      credit = 0;
      throw full(needed);
    }
    restoreReserve();
    credit = (usable - needed) / 4;
    lookAgainAt = clock.nanos() + (usable > PLENTY_BYTES ? SELDOM_NANOS : OFTEN_NANOS);
  }

  private void restoreReserve() {
    try {
      reserve.restore();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private KvException full(long needed) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "%s bytes are free on the disk of %s (expected: >= %s)"
            .formatted(usableBytes(), directory, needed));
  }

  private long usableBytes() {
    try {
      return files.usableBytes(directory);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private KvException failed(IOException e) {
    return KvException.notApplied(
        DiskFullException.codeOf(e), "cannot ask for the free space of " + directory + ": " + e, e);
  }
}
