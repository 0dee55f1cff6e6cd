package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.storage.EngineStatistics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps room for deletes, which copy every page that they change. A write that adds data is
 * rejected unless the free disk space and the unused pages of the data file together exceed a
 * headroom. If another process fills the disk, deletes use a {@link SpaceReserve}.
 *
 * <p>With {@code MDB_WRITEMAP} a full disk raises SIGBUS, so all writes also leave a margin free.
 * Only the writer may use this class, except for {@link #disableHeadroom}.
 */
final class DiskSpaceGuard {
  private static final long WRITE_MAP_MARGIN_BYTES = 128L << 20;
  private static final int RESERVE_BYTES = 1 << 20;
  private static final long MAX_HEADROOM_BYTES = 64L << 20;

  /** The headroom of a small store is this fraction of its size. */
  private static final int HEADROOM_DIVISOR = 8;

  /** With less free space than this, a generic I/O error is attributed to a full disk. */
  private static final long NEARLY_FULL_BYTES = 64L << 10;

  /** Estimated bytes that a write dirties besides its value: the tree path, free list and root. */
  private static final long OVERHEAD_BYTES_PER_WRITE = 16 * 4096;

  private final FileStore files;
  private final Path directory;
  private final long margin;
  private final Supplier<EngineStatistics> statistics;
  private final @Nullable SpaceReserve reserve;
  private volatile boolean keepsHeadroom = true;

  /** The bytes that may be written before the next check of the disk. */
  private long credit;

  DiskSpaceGuard(LmdbOptions options, Supplier<EngineStatistics> statistics) throws IOException {
    this.files = options.platform.files();
    this.directory = options.directory;
    this.margin = options.writeMap ? WRITE_MAP_MARGIN_BYTES : 0;
    this.statistics = statistics;
    this.reserve = options.readOnly ? null : new SpaceReserve(files, directory, RESERVE_BYTES);
  }

  /** Lets writes use the headroom, because a replica must apply every committed entry. */
  void disableHeadroom() {
    keepsHeadroom = false;
  }

  /** Throws NO_SPACE if a group of writes might not fit. The caller must be outside the gate. */
  void check(List<WriteRequest> group) {
    long bytes = 0;
    boolean adds = false;
    for (WriteRequest request : group) {
      bytes += 2 * request.bytes() + OVERHEAD_BYTES_PER_WRITE;
      adds |= request.change().addsData();
    }
    credit -= bytes;
    if (credit >= 0) {
      return;
    }
    long spare = usableBytes() - margin - bytes;
    if (margin > 0 && spare < 0) {
      throw noSpace(-spare);
    }
    try {
      long surplus = keepsHeadroom ? spareAfterHeadroom(spare) : spare;
      if (surplus < 0 && adds && keepsHeadroom) {
        throw noSpace(-surplus);
      }
      if (surplus >= 0 && reserve != null) {
        reserve.restore();
      }
      credit = Math.min(surplus, WRITE_MAP_MARGIN_BYTES) / 4;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private long spareAfterHeadroom(long spare) throws IOException {
    if (spare > 2 * MAX_HEADROOM_BYTES) {
      return spare - MAX_HEADROOM_BYTES;
    }
    EngineStatistics pages = statistics.get();
    long used = pages.diskBytes() - pages.pendingBytes();
    // A commit that ran out of space has extended the file beyond the last page.
    long allocated = margin > 0 ? pages.diskBytes() : files.size(directory.resolve(DataFile.NAME));
    return spare + allocated - used - Math.min(MAX_HEADROOM_BYTES, used / HEADROOM_DIVISOR);
  }

  /** Releases a portion of the reserve, and returns false if none is left. */
  boolean releaseReserve() {
    credit = 0;
    try {
      return reserve != null && reserve.giveWay();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns whether growing the file might use up the headroom. */
  boolean isShort() {
    return usableBytes() - margin < MAX_HEADROOM_BYTES;
  }

  boolean isNearlyFull() {
    return usableBytes() < NEARLY_FULL_BYTES;
  }

  private long usableBytes() {
    try {
      return files.usableBytes(directory);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private KvException noSpace(long missing) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "not enough disk space for %s: %s bytes free, %s more needed; delete entries or free disk space"
            .formatted(directory, usableBytes(), missing));
  }

  private KvException failed(IOException e) {
    return KvException.notApplied(
        DiskFullException.codeOf(e),
        "cannot check or reserve disk space for " + directory + ": " + e,
        e);
  }
}
