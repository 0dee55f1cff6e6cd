package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The state of the disk when a store is opened, from which some RocksDB options are derived.
 *
 * @param usableBytes the free space on the disk
 * @param logBytes the total size of the write-ahead logs
 * @param storeBytes the total size of all files
 */
record InitialDiskState(long usableBytes, long logBytes, long storeBytes) {
  private static final long AMPLE_BYTES = 1L << 30;

  static InitialDiskState of(FileStore files, Path directory) throws IOException {
    long logs = 0;
    for (Path log : WriteAheadLogs.list(files, directory)) {
      logs += files.size(log);
    }
    long all = 0;
    for (Path file : files.list(directory)) {
      all += files.size(file);
    }
    return new InitialDiskState(files.usableBytes(directory), logs, all);
  }

  /**
   * Returns whether the disk may be too full to flush the write-ahead logs to table files. Recovery
   * then replays the logs into memory and keeps them, so that the store can still be opened.
   */
  boolean isTooFullToFlushLogs() {
    return logBytes > 0 && usableBytes < 2 * logBytes;
  }

  /** Returns the size of the logs that recovery keeps instead of flushing them. */
  long keptLogBytes() {
    return isTooFullToFlushLogs() ? logBytes : 0;
  }

  boolean hasAmpleSpace() {
    return usableBytes >= AMPLE_BYTES;
  }

  TreeShape shape(RocksOptions options) {
    return TreeShape.of(options, usableBytes + storeBytes);
  }
}
