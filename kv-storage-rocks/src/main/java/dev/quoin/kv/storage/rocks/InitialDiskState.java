package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The state of the disk when a store is opened, from which some RocksDB options are derived.
 *
 * @param usableBytes the free space on the disk
 * @param logBytes the total size of the write-ahead logs
 */
record InitialDiskState(long usableBytes, long logBytes) {
  private static final long AMPLE_BYTES = 1L << 30;
  private static final long MIN_BUFFER_BYTES = 1 << 20;
  private static final int FREE_SPACE_DIVISOR = 16;

  static InitialDiskState of(FileStore files, Path directory) throws IOException {
    long logs = 0;
    for (Path log : WriteAheadLogs.list(files, directory)) {
      logs += files.size(log);
    }
    return new InitialDiskState(files.usableBytes(directory), logs);
  }

  /**
   * Returns whether the disk may be too full to flush the write-ahead logs to table files. Recovery
   * then replays the logs into memory and keeps them, so that the store can still be opened.
   */
  boolean isTooFullToFlushLogs() {
    return logBytes > 0 && usableBytes < 2 * logBytes;
  }

  boolean hasAmpleSpace() {
    return usableBytes >= AMPLE_BYTES;
  }

  /**
   * Returns the memtable size for a table. A nearly full disk gets smaller memtables, because after
   * a disk-full error RocksDB resumes only once the free space reaches that size.
   */
  long bufferBytes(long configured) {
    if (isTooFullToFlushLogs()) {
      return Math.max(configured, 2 * logBytes);
    }
    return Math.min(configured, Math.max(MIN_BUFFER_BYTES, usableBytes / FREE_SPACE_DIVISOR));
  }
}
