package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Compacts away tombstones that slow down scans.
 *
 * <p>RocksDB records a delete as a tombstone, and a scan has to skip every tombstone (about 125 ms
 * per million) until compaction drops it. RocksDB does not compact a table that receives no more
 * writes, so a slow scan triggers a background compaction of the files that consist mostly of
 * tombstones.
 */
final class TombstoneSweeper {
  /** Minimum time between sweeps, which are futile while an old snapshot pins tombstones. */
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RocksEngine engine;
  private final RocksOptions options;
  private final RocksDB db;
  private final RocksTables tables;
  private final RocksMaintenance maintenance;
  private final AtomicLong nextSweepNanos;

  TombstoneSweeper(
      RocksEngine engine,
      RocksOptions options,
      RocksDB db,
      RocksTables tables,
      RocksMaintenance maintenance) {
    this.engine = engine;
    this.options = options;
    this.db = db;
    this.tables = tables;
    this.maintenance = maintenance;
    this.nextSweepNanos = new AtomicLong(engine.clock().nanos());
  }

  /** Schedules a background sweep of the table, unless the minimum interval has not yet elapsed. */
  void sweepSoon(RocksTable table) {
    long now = engine.clock().nanos();
    long due = nextSweepNanos.get();
    if (now - due >= 0 && nextSweepNanos.compareAndSet(due, now + MIN_INTERVAL_NANOS)) {
      options.platform().scheduler().execute(() -> sweep(table));
    }
  }

  private void sweep(RocksTable table) {
    try {
      engine.runInGate(() -> sweepInGate(table));
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        options
            .listener()
            .hint("failed to compact away the deleted entries of " + table + ": " + e.getMessage());
      }
    }
  }

  private void sweepInGate(RocksTable table) {
    try {
      tables.flushDeletes(table);
      int ticket = table.tryEnter();
      if (ticket == RocksTable.DROPPED) {
        return;
      }
      try {
        byte[] family = table.handle.getName();
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
          if (Arrays.equals(file.columnFamilyName(), family) && isMostlyDeletes(file)) {
            maintenance.compact(table, file.smallestKey(), file.largestKey());
          }
        }
      } finally {
        table.leave(ticket);
      }
    } catch (RocksDBException e) {
      throw RocksErrors.notApplied("flush or compaction failed", e);
    }
  }

  private static boolean isMostlyDeletes(LiveFileMetaData file) {
    return file.numDeletions() >= RocksTables.MANY_TOMBSTONES
        && 2 * file.numDeletions() >= file.numEntries();
  }
}
