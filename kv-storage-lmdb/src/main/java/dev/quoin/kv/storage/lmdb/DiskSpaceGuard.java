package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks the free disk space. With ordinary writes a full disk causes an error, but with {@code
 * MDB_WRITEMAP} it raises SIGBUS. In that mode this class keeps a margin free, and rechecks the
 * disk whenever about a quarter of the margin may have been used.
 */
final class DiskSpaceGuard {
  private static final long MARGIN_BYTES = 128L << 20;

  /** With less free space than this, a generic I/O error is attributed to a full disk. */
  private static final long NEARLY_FULL_BYTES = 64L << 10;

  /** Estimated bytes that a write dirties besides its value: the tree path, free list and root. */
  private static final long OVERHEAD_BYTES_PER_WRITE = 16 * 4096;

  private final FileStore files;
  private final Path directory;
  private final boolean keepsMargin;
  private long unchecked = MARGIN_BYTES;

  DiskSpaceGuard(FileStore files, Path directory, boolean keepsMargin) {
    this.files = files;
    this.directory = directory;
    this.keepsMargin = keepsMargin;
  }

  /** Rejects a group of writes that might not fit on the disk. Only the writer may call this. */
  void check(List<WriteRequest> group) {
    if (!keepsMargin) {
      return;
    }
    long bytes = 0;
    for (WriteRequest request : group) {
      bytes += 2 * request.bytes() + OVERHEAD_BYTES_PER_WRITE;
    }
    unchecked += bytes;
    if (unchecked > MARGIN_BYTES / 4) {
      long usable = usableBytes();
      if (usable < MARGIN_BYTES + bytes) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE,
            "not enough disk space for %s: %s bytes free, %s needed with writeMap enabled"
                .formatted(directory, usable, MARGIN_BYTES + bytes));
      }
      unchecked = 0;
    }
  }

  boolean isNearlyFull() {
    return usableBytes() < NEARLY_FULL_BYTES;
  }

  private long usableBytes() {
    try {
      return files.usableBytes(directory);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot check the free disk space for " + directory + ": " + e, e);
    }
  }
}
