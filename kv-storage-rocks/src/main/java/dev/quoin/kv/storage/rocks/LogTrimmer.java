package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.BackgroundTask;
import java.time.Duration;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Flushes the metadata tables while other tables are being written. RocksDB keeps every write-ahead
 * log since the oldest unflushed write, so one record of metadata would keep the logs at their
 * limit, on disk and for recovery to read. Thread-safe.
 */
final class LogTrimmer {
  /** A table with more unflushed entries is written often enough for RocksDB to flush it. */
  private static final long MAX_ENTRIES = 4096;

  private final RocksEngine engine;
  private final RocksDB db;
  private final RocksTables tables;
  private final DiskSpaceGuard space;
  private final BackgroundTask task;

  /** The bytes written since the last request. Unsynchronized: a lost update only delays one. */
  private long written;

  LogTrimmer(
      RocksEngine engine,
      RocksOptions options,
      RocksDB db,
      RocksTables tables,
      DiskSpaceGuard space) {
    this.engine = engine;
    this.db = db;
    this.tables = tables;
    this.space = space;
    this.task =
        new BackgroundTask(
            options.platform().scheduler(),
            Duration.ZERO,
            () -> engine.runInGate(this::flushMetadata),
            options.listener()::backgroundFailed);
    if (options.externalLog()) {
      close();
    }
  }

  /** Counts a write, and requests a flush twice for each memtable's worth of them. */
  void wrote(long bytes) {
    written += bytes;
    if (written >= space.shape().bufferBytes() / 2) {
      written = 0;
      task.request();
    }
  }

  private void flushMetadata() {
    for (RocksTable table : tables.all()) {
      int ticket = table.isEssential() ? table.tryEnter() : RocksTable.DROPPED;
      if (ticket != RocksTable.DROPPED) {
        try {
          flushIfSmall(table);
        } catch (RocksDBException e) {
          throw engine.health().writeFailed("flush table " + table.name(), e);
        } finally {
          table.leave(ticket);
        }
      }
    }
  }

  private void flushIfSmall(RocksTable table) throws RocksDBException {
    long entries = db.getLongProperty(table.handle, "rocksdb.num-entries-active-mem-table");
    if (entries > 0
        && entries <= MAX_ENTRIES
        && engine.health().isWritable()
        && space.hasSpaceToFlush()) {
      ResumeCheck.run(db);
      try (FlushOptions later =
          new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
        db.flush(later, table.handle);
      }
    }
  }

  /** Ends the background task without waiting for it. */
  void close() {
    task.close();
  }
}
