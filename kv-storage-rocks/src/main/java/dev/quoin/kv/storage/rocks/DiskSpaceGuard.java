package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.engine.EngineDisk;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Keeps RocksDB from running into a full disk, after which it would reject all writes, including
 * deletes, for several seconds.
 *
 * <p>A write that adds data is rejected unless the disk has space for the write, for all unflushed
 * data, for a margin and for the {@linkplain TreeShape#headroomBytes headroom} that compaction
 * needs. Deletes may use both, and the {@link SpaceReclaimer} then turns them into free space. If
 * another process fills the disk completely, a {@link SpaceReserve} frees enough space to open the
 * store and delete from it.
 *
 * <p>The headroom is at most the size of the table files, and grows by the backlog when writes
 * outrun compaction. A change of expiry may use a quarter of it. A replica keeps none. Another
 * process that fills the disk very quickly can still make RocksDB run into the limit.
 */
final class DiskSpaceGuard {
  /** Space left for new logs, manifests and options files, for deletes, and for other processes. */
  private static final long MARGIN_BYTES = 4 << 20;

  /** With less free space than this, even a small write may fail. */
  private static final long MIN_FREE_BYTES = 256 << 10;

  /** With more free space than this, the disk is checked only once a second. */
  private static final long PLENTY_BYTES = 4L << 30;

  private static final long LONG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SHORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Longer than the 5 seconds after which RocksDB rechecks a full disk. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

  /** A write that only deletes data. */
  interface Removal {
    void run() throws RocksDBException;
  }

  private final EngineDisk disk;
  private final Clock clock;
  private final RocksEngine engine;
  private final RocksOptions options;
  private volatile TreeShape shape;
  private volatile boolean keepsHeadroom = true;

  /** Bytes writable before the next disk check. Unsynchronized: the margin covers races. */
  private long credit;

  private volatile long nextCheckNanos;

  DiskSpaceGuard(RocksEngine engine, RocksOptions options, TreeShape shape) {
    this.disk = new EngineDisk(options.platform().files(), options.directory(), options.readOnly());
    this.clock = options.platform().clock();
    this.engine = engine;
    this.options = options;
    this.shape = shape;
    this.nextCheckNanos = clock.nanos();
  }

  /** Deletes the reserve file if the disk is otherwise too full to open the store. */
  static void beforeOpening(FileStore files, Path directory) throws IOException {
    if (files.exists(directory) && files.usableBytes(directory) < MIN_FREE_BYTES) {
      files.delete(directory.resolve(SpaceReserve.NAME));
    }
  }

  /**
   * Throws NO_SPACE (NOT_APPLIED) unless the disk has space to add {@code bytes} bytes.
   *
   * @param expiryChange whether the write may use a quarter of the headroom
   */
  void checkSpaceFor(long bytes, boolean expiryChange) {
    long left = credit - bytes;
    if (left < 0 || clock.nanos() - nextCheckNanos >= 0) {
      checkDisk(bytes, expiryChange);
    } else {
      credit = left;
    }
  }

  /**
   * Runs a removal, using the reserve if necessary. Retries while the disk is full, since a
   * compaction may be using the space temporarily and deletes are idempotent.
   *
   * @throws KvException NO_SPACE (NOT_APPLIED) if no space becomes available in time
   */
  void remove(Removal removal) throws RocksDBException {
    long start = clock.nanos();
    while (true) {
      awaitSpaceToDelete();
      try {
        removal.run();
        return;
      } catch (RocksDBException e) {
        if (RocksErrors.codeOf(e) != ErrorCode.NO_SPACE || clock.nanos() - start > TIMEOUT_NANOS) {
          throw e;
        }
        credit = 0;
        pause();
      }
    }
  }

  /** Waits for enough space for a small, essential write, using the reserve if necessary. */
  void awaitSpaceToDelete() {
    if (credit > 0 && clock.nanos() - nextCheckNanos < 0) {
      return;
    }
    long start = clock.nanos();
    long usable = disk.usableBytes();
    if (usable >= MARGIN_BYTES + shape.headroomBytes()) {
      return;
    }
    long headroom = headroom(engine.tableFileBytes());
    if (usable < MARGIN_BYTES + headroom) {
      engine.reclaimer().onDiskFull();
    }
    if (keepsHeadroom && usable < headroom / 2 && engine.reclaimer().isRunning()) {
      pause(); // Tombstones must not take the space that their compaction needs.
    }
    while (disk.usableBytes() < MIN_FREE_BYTES) {
      if (!disk.releaseReserve()) {
        if (clock.nanos() - start > TIMEOUT_NANOS) {
          throw noSpace(disk.usableBytes(), MIN_FREE_BYTES);
        }
        pause();
      }
    }
  }

  private void pause() {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(this, SHORT_INTERVAL_NANOS);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  boolean hasSpaceToFlush() {
    return hasSpaceToFlushAnd(0);
  }

  /** Returns whether the disk has space to flush all memtables and write {@code bytes} more. */
  boolean hasSpaceToFlushAnd(long bytes) {
    return disk.usableBytes() >= engine.unflushedBytes() + MIN_FREE_BYTES + bytes;
  }

  /** Like {@link #checkSpaceFor}, for administrative work, which may use the headroom. */
  void checkMarginFor(long bytes) {
    checkUsable(MARGIN_BYTES + engine.unflushedBytes() + 2 * bytes);
  }

  /** Throws NO_SPACE unless a compaction that keeps {@code liveBytes} has space for one step. */
  void checkSpaceToCompact(long liveBytes) {
    checkUsable(MIN_FREE_BYTES + Math.min(liveBytes, shape.stepBytes()));
  }

  private void checkUsable(long needed) {
    long usable = disk.usableBytes();
    if (usable < needed) {
      throw noSpace(usable, needed);
    }
  }

  /** Lets writes use the headroom, because a replica must apply every committed entry. */
  void disableHeadroom() {
    keepsHeadroom = false;
  }

  /** Returns a new shape if the space for the store has doubled, and otherwise null. */
  @Nullable TreeShape grownShape(long capacity) {
    TreeShape fitting = TreeShape.of(options, capacity);
    return fitting.unitBytes() >= 2 * shape.unitBytes() ? fitting : null;
  }

  TreeShape shape() {
    return shape;
  }

  void reshaped(TreeShape grown) {
    shape = grown;
  }

  private long headroom(long fileBytes) {
    return Math.min(shape.headroomBytes(), fileBytes);
  }

  private synchronized void checkDisk(long bytes, boolean expiryChange) {
    long fileBytes = engine.tableFileBytes();
    long headroom = keepsHeadroom ? headroom(fileBytes) : 0;
    long needed = MARGIN_BYTES + engine.unflushedBytes() + 2 * bytes + headroom;
    long usable = disk.usableBytes();
    if (keepsHeadroom && usable >= needed && usable < Math.min(PLENTY_BYTES, needed + fileBytes)) {
      // When writes outrun compaction, its next step is larger than usual.
      needed += Math.max(0, engine.backlogBytes() - shape.stepBytes());
    }

    if (usable < needed) {
      credit = 0;
      engine.reclaimer().onDiskFull();
      // Half of the headroom is for compaction, and a quarter stays for deletes.
      if (expiryChange && usable >= needed - headroom / 4) {
        return;
      }
      throw noSpace(usable, needed);
    }
    engine.reclaimer().onDiskMeasured(usable, fileBytes);
    disk.restoreReserve();
    credit = (usable - needed) / 4;
    nextCheckNanos =
        clock.nanos() + (usable > PLENTY_BYTES ? LONG_INTERVAL_NANOS : SHORT_INTERVAL_NANOS);
  }

  private KvException noSpace(long usable, long needed) {
    return EngineDisk.noSpace(options.directory(), usable, needed);
  }
}
