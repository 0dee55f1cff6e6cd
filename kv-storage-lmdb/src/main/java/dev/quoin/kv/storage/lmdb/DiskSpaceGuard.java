package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.engine.EngineDisk;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.storage.EngineStatistics;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps headroom for deletes, which copy every page that they change. A write that adds data is
 * rejected unless the free disk space and the unused pages of the data file together exceed the
 * headroom. If another process fills the disk, deletes use a {@link SpaceReserve}.
 *
 * <p>Only the writer may use this class, except for {@link #disableHeadroom}.
 */
final class DiskSpaceGuard {
  /** The most that is written between two checks of the disk. */
  private static final long MAX_CREDIT_BYTES = 32L << 20;

  private static final long MAX_HEADROOM_BYTES = 64L << 20;

  /** The headroom of a small store is this fraction of its size. */
  private static final int HEADROOM_DIVISOR = 8;

  /** With less free space than this, a generic I/O error is attributed to a full disk. */
  private static final long NEARLY_FULL_BYTES = 64L << 10;

  /** Estimated bytes that a write dirties besides its value: the tree path, free list and root. */
  private static final long OVERHEAD_BYTES_PER_WRITE = 16 * 4096;

  /** The statistic of the free pages that a write can use now. */
  static final String REUSABLE = "reusable_bytes";

  private final EngineDisk disk;
  private final Path directory;

  /**
   * Whether the file is as long as the map, as on Windows, so that its length says nothing about
   * disk space.
   */
  private final boolean isSparse;

  private final Supplier<EngineStatistics> statistics;
  private volatile boolean keepsHeadroom = true;

  /** The bytes that may be written before the next check of the disk. */
  private long credit;

  DiskSpaceGuard(LmdbOptions options, EngineDisk disk, Supplier<EngineStatistics> statistics) {
    this.disk = disk;
    this.directory = options.directory;
    this.isSparse = !options.platform.files().canChangeMappedFiles();
    this.statistics = statistics;
  }

  /** Lets writes use the headroom, because a replica must apply every committed entry. */
  void disableHeadroom() {
    keepsHeadroom = false;
  }

  /** Throws NO_SPACE if a group of writes might not fit. The caller must be outside the gate. */
  void check(List<WriteRequest> group) {
    long bytes = 0;
    boolean adds = false;
    boolean onlyExpiries = true;
    for (WriteRequest request : group) {
      bytes += 2 * request.bytes() + OVERHEAD_BYTES_PER_WRITE;
      adds |= request.change().addsData();
      onlyExpiries &= request.change().isExpiryChange() || !request.change().addsData();
    }
    credit -= bytes;
    if (credit >= 0) {
      return;
    }
    credit = 0;
    long spare = disk.usableBytes() - bytes;
    long headroom = keepsHeadroom ? MAX_HEADROOM_BYTES : 0;
    if (keepsHeadroom && spare <= 2 * MAX_HEADROOM_BYTES) {
      EngineStatistics pages = statistics.get();
      long used = pages.diskBytes() - pages.pendingBytes();
      // A commit that ran out of space has extended the file beyond the last page.
      long allocated = isSparse ? pages.diskBytes() : disk.fileBytes(DataFile.NAME);
      spare += allocated - pages.diskBytes() + pages.details().getOrDefault(REUSABLE, 0L);
      headroom = Math.min(MAX_HEADROOM_BYTES, used / HEADROOM_DIVISOR);
    }
    long surplus = spare - headroom;
    if (adds && keepsHeadroom && spare < (onlyExpiries ? headroom / 2 : headroom)) {
      throw noSpace(-surplus);
    }
    if (surplus >= 0) {
      disk.restoreReserve();
    }
    credit = Math.min(surplus / 4, MAX_CREDIT_BYTES);
  }

  /** Releases a portion of the reserve, and returns false if none is left. */
  boolean releaseReserve() {
    credit = 0;
    return disk.releaseReserve();
  }

  /** Returns whether growing the file might use up the headroom. */
  boolean isShort() {
    return disk.usableBytes() < MAX_HEADROOM_BYTES;
  }

  boolean isNearlyFull() {
    return disk.usableBytes() < NEARLY_FULL_BYTES;
  }

  private KvException noSpace(long missing) {
    long usable = disk.usableBytes();
    return EngineDisk.noSpace(directory, usable, usable + missing);
  }
}
