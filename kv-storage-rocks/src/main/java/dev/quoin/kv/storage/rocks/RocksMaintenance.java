package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.OwnerOnly;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Operations that span all tables: sync, flush, compact, verify and checkpoint. Callers must be
 * inside the engine's gate, except while closing the engine.
 */
final class RocksMaintenance {
  static final String LIVE_BYTES = "rocksdb.live-sst-files-size";

  /** The file count at which a small table is merged on close; RocksDB's level-0 trigger. */
  private static final int MERGE_FILE_COUNT = 4;

  /** A table up to this size can be rewritten in well under a second. */
  private static final long SMALL_BYTES = 8L << 20;

  private final RocksEngine engine;
  private final RocksOptions options;
  private final RocksDB db;
  private final RocksTables tables;
  private final WriteHealth health;
  private final RocksSync syncs;
  private final DiskSpaceGuard space;

  /** Compactions in progress, tracked so that closing the engine can cancel them. */
  private final Set<CompactRangeOptions> compactions = new HashSet<>();

  private boolean cancelled;

  RocksMaintenance(
      RocksEngine engine,
      RocksOptions options,
      RocksDB db,
      RocksTables tables,
      WriteHealth health,
      RocksSync syncs,
      DiskSpaceGuard space) {
    this.space = space;
    this.engine = engine;
    this.options = options;
    this.db = db;
    this.tables = tables;
    this.health = health;
    this.syncs = syncs;
  }

  void sync() {
    if (options.readOnly()) {
      return;
    }
    health.check();
    if (!options.externalLog()) {
      syncs.sync();
      return;
    }
    // A flush creates its files by path, which may now lead to another store.
    syncs.checkDirectory();
    space.checkMarginFor(0);
    long start = options.platform().clock().nanos();
    try {
      tables.flush();
    } catch (RocksDBException e) {
      throw health.syncFailed(e);
    }
    options.listener().synced(options.platform().clock().nanos() - start, 1);
  }

  /**
   * Flushes all tables, so that the next opening has no log to replay. If the disk is full, the
   * data stays in the write-ahead log instead.
   *
   * <p>Also merges the files of small tables. A store that is opened often but briefly would
   * otherwise gain a small file each time, because background compaction never gets to finish.
   */
  void flushOnClose() {
    if (!health.isWritable()) {
      return;
    }
    if (!space.hasSpaceToFlush()) {
      if (!options.externalLog()) {
        syncs.syncOnClose();
      }
      return;
    }
    try {
      tables.flush();
      for (RocksTable table : tables.all()) {
        mergeIfFragmented(table);
      }
    } catch (RocksDBException e) {
      KvException failure = health.writeFailed("flush the tables on close", e);
      if (failure.code() != ErrorCode.NO_SPACE || options.externalLog()) {
        throw failure;
      }
      syncs.syncOnClose();
      options
          .listener()
          .hint(
              "unflushed data remains in the write-ahead log and will be replayed at the next"
                  + " opening: "
                  + failure.getMessage());
    }
  }

  /**
   * Flushes the memtables, so that no data exists only in the write-ahead log, and then verifies
   * the checksum of every block in every table file.
   */
  void verify() {
    try {
      if (health.isWritable() && space.hasSpaceToFlush()) {
        tables.flush();
      }
      db.verifyChecksum();
    } catch (RocksDBException e) {
      Consumer<Damage> findings = options.findings();
      if (findings == null) {
        throw health.readFailed("verify the table files", e);
      }
      // The scans have already reported every entry that this affects.
      findings.accept(Damage.harmless(String.valueOf(e.getMessage())));
    }
  }

  void compact() {
    health.check();
    space.awaitSpaceToDelete();
    space.checkSpaceToCompact(engine.unflushedBytes());
    try {
      tables.flush();
      long start = options.platform().clock().nanos();
      long before = db.getAggregatedLongProperty(LIVE_BYTES);
      options.listener().compactionStarted(before);
      compactTables();
      long after = db.getAggregatedLongProperty(LIVE_BYTES);
      options.listener().compactionEnded(options.platform().clock().nanos() - start, before, after);
    } catch (RocksDBException e) {
      if (engine.isClosed()) {
        throw KvException.notApplied(ErrorCode.CLOSED, engine + " was closed during compaction", e);
      }
      throw health.writeFailed("compact the tables", e);
    }
  }

  private void compactTables() throws RocksDBException {
    for (RocksTable table : tables.all()) {
      int ticket = table.tryEnter();
      if (ticket != RocksTable.DROPPED) {
        try {
          compact(table, null, null);
        } finally {
          table.leave(ticket);
        }
      }
    }
  }

  /** Allows compactions again, for the cleanup on closing. */
  void resumeCompaction() {
    synchronized (compactions) {
      cancelled = false;
    }
  }

  /** Cancels the compactions in progress, and all that start before {@link #resumeCompaction}. */
  void cancelCompaction() {
    synchronized (compactions) {
      cancelled = true;
      compactions.forEach(running -> running.setCanceled(true));
    }
  }

  void checkpoint(Path target, String name, int format) {
    NativePaths.check(target.toString());
    FileStore files = options.platform().files();
    if (files.exists(target)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "checkpoint target " + target + " already exists");
    }
    health.check();
    space.checkMarginFor(0);
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      ResumeCheck.run(db);
      checkpoint.createCheckpoint(target.toString());
      restrict(target);
      EngineDirectory.mark(files, target, name, format);
      Path parent = target.toAbsolutePath().getParent();
      if (parent != null) {
        files.syncDirectory(parent);
      }
    } catch (RocksDBException e) {
      throw health.readFailed("create a checkpoint in " + target, e);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot finish checkpoint " + target + ": " + e, e);
    }
  }

  /** RocksDB creates a checkpoint's directory itself, and has no option for its permissions. */
  private static void restrict(Path checkpoint) throws IOException {
    try {
      OwnerOnly.restrict(checkpoint);
    } catch (UnsupportedOperationException | FileSystemException e) {
      // Some file systems have fixed permissions.
    }
  }

  /**
   * Merges a table that consists of many tiny files. The caller must be inside the table's gate.
   */
  void mergeIfFragmented(RocksTable table) throws RocksDBException {
    if (isSmallAndFragmented(table) && space.hasSpaceToFlushAnd(SMALL_BYTES)) {
      mergeFiles(table);
    }
  }

  /** Counts files on all levels, because RocksDB moves non-overlapping files down unmerged. */
  private boolean isSmallAndFragmented(RocksTable table) throws RocksDBException {
    if (db.getLongProperty(table.handle, "rocksdb.total-sst-files-size") > SMALL_BYTES) {
      return false;
    }
    int files = 0;
    for (int level = 0; level < db.numberLevels(table.handle); level++) {
      files += Integer.parseInt(db.getProperty(table.handle, "rocksdb.num-files-at-level" + level));
    }
    return files >= MERGE_FILE_COUNT;
  }

  private void mergeFiles(RocksTable table) throws RocksDBException {
    try (CompactRangeOptions all =
        new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
      ResumeCheck.run(db);
      db.compactRange(table.handle, null, null, all);
    }
  }

  /** Compacts a key range of a table. The caller must be inside the table's gate. */
  void compact(RocksTable table, byte @Nullable [] from, byte @Nullable [] to)
      throws RocksDBException {
    space.checkSpaceToCompact(table.files(db).estimateLiveBytes());
    try (CompactRangeOptions all =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)) {
      synchronized (compactions) {
        if (cancelled) {
          all.setCanceled(true);
        }
        compactions.add(all);
      }
      try {
        ResumeCheck.run(db);
        db.compactRange(table.handle, from, to, all);
      } catch (RocksDBException e) {
        // The Java binding has no code for a compaction that RocksDB rejects as too large for the
        // disk.
        if (e.getStatus() == null || e.getStatus().getCode() == Status.Code.Undefined) {
          throw KvException.notApplied(
              ErrorCode.NO_SPACE,
              "not enough disk space to compact " + table + ": " + e.getMessage(),
              e);
        }
        throw e;
      } finally {
        synchronized (compactions) {
          compactions.remove(all);
        }
      }
    }
  }
}
