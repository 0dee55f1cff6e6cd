package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Closers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Compacts away tombstones in the background, when the disk is full, when they slow down scans, and
 * periodically during writes.
 *
 * <p>RocksDB records a delete as a tombstone, which frees nothing and which a scan has to skip
 * (about 125 ms per million) until compaction drops it. RocksDB compacts by the size of its levels,
 * so it leaves the tombstones in a table that receives no more data.
 */
final class SpaceReclaimer {
  /** Lets deletes accumulate, because a run rewrites every file that they touch. */
  private static final Duration TOMBSTONE_DELAY = Duration.ofMillis(250);

  private static final Duration LEFTOVER_FILES_DELAY = Duration.ofSeconds(1);

  /** Minimum time between runs, which are futile while an old snapshot pins tombstones. */
  private static final long SLOW_TABLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RocksEngine engine;
  private final RocksOptions options;
  private final RocksDB db;
  private final RocksTables tables;
  private final RocksMaintenance maintenance;
  private final DiskSpaceGuard space;
  private final BackgroundTask tombstoneTask;
  private final BackgroundTask slowTableTask;
  private final BackgroundTask reshape;
  private final BackgroundTask leftoverFilesTask;
  private final AtomicLong nextSlowTableNanos;
  private volatile @Nullable RocksTable slowTable;
  private volatile boolean running;
  private volatile long capacity;
  private long lastFileBytes;

  private interface Work {
    void run() throws RocksDBException;
  }

  SpaceReclaimer(
      RocksEngine engine,
      RocksOptions options,
      RocksDB db,
      RocksTables tables,
      RocksMaintenance maintenance,
      DiskSpaceGuard space) {
    this.engine = engine;
    this.options = options;
    this.db = db;
    this.tables = tables;
    this.maintenance = maintenance;
    this.space = space;
    this.nextSlowTableNanos = new AtomicLong(engine.clock().nanos());
    this.tombstoneTask = task(TOMBSTONE_DELAY, this::compactAllTombstones);
    this.slowTableTask = task(Duration.ZERO, this::compactSlowTable);
    this.reshape = task(Duration.ZERO, this::reshape);
    this.leftoverFilesTask = task(LEFTOVER_FILES_DELAY, this::compactLeftoverFiles);
  }

  /** Schedules the compaction of all tombstones, because the disk is full. */
  void onDiskFull() {
    tombstoneTask.request();
  }

  /**
   * Schedules the cleanup of new table files, and the change to larger files if the disk has grown.
   * Calls must not overlap.
   */
  void onDiskMeasured(long usableBytes, long fileBytes) {
    capacity = usableBytes + fileBytes;
    if (space.grownShape(capacity) != null) {
      reshape.request();
    }
    if (fileBytes != lastFileBytes) {
      lastFileBytes = fileBytes;
      leftoverFilesTask.request();
    }
  }

  boolean isRunning() {
    return running;
  }

  /** Schedules the compaction of a table's files that consist mostly of tombstones. */
  void onSlowScan(RocksTable table) {
    long now = engine.clock().nanos();
    long due = nextSlowTableNanos.get();
    if (now - due >= 0 && nextSlowTableNanos.compareAndSet(due, now + SLOW_TABLE_INTERVAL_NANOS)) {
      slowTable = table;
      slowTableTask.request();
    }
  }

  void close() {
    tombstoneTask.close();
    slowTableTask.close();
    reshape.close();
    leftoverFilesTask.close();
  }

  private BackgroundTask task(Duration delay, Work work) {
    return new BackgroundTask(
        options.platform().scheduler(),
        delay,
        () -> engine.runInGate(() -> run(work)),
        options.listener()::backgroundFailed);
  }

  private void run(Work work) {
    try {
      if (engine.health().isWritable()) {
        work.run();
      }
    } catch (RocksDBException e) {
      throw RocksErrors.notApplied("cannot reclaim the disk space of " + engine, e);
    }
  }

  private void compactAllTombstones() throws RocksDBException {
    running = true;
    // One table's lack of space must not stop the others, which may free some.
    try (Closers steps = new Closers()) {
      if (space.hasSpaceToFlush()) {
        tables.flush();
      }
      for (RocksTable table : tables.all()) {
        steps.add(() -> run(() -> compactFiles(table, file -> file.numDeletions() > 0)));
      }
    } finally {
      running = false;
    }
  }

  private void compactSlowTable() throws RocksDBException {
    RocksTable table = Objects.requireNonNull(slowTable);
    tables.flushDeletes(table);
    compactFiles(table, SpaceReclaimer::isMostlyTombstones);
  }

  private static boolean isMostlyTombstones(LiveFileMetaData file) {
    return file.numDeletions() >= RocksTables.MANY_TOMBSTONES
        && 2 * file.numDeletions() >= file.numEntries();
  }

  /**
   * RocksDB moves files that overlap no other to its last level as they are, so a queue would leave
   * one with every flush.
   */
  private void compactLeftoverFiles() throws RocksDBException {
    int lastLevel = db.numberLevels() - 1;
    for (RocksTable table : tables.all()) {
      compactFiles(table, file -> file.level() == lastLevel && isMostlyTombstones(file));
      int ticket = table.tryEnter();
      if (ticket != RocksTable.DROPPED) {
        try {
          maintenance.mergeIfFragmented(table);
        } finally {
          table.leave(ticket);
        }
      }
    }
  }

  private void reshape() throws RocksDBException {
    TreeShape grown = space.grownShape(capacity);
    if (grown != null) {
      tables.reshape(grown);
      space.reshaped(grown);
    }
  }

  private void compactFiles(RocksTable table, Predicate<LiveFileMetaData> wanted)
      throws RocksDBException {
    int ticket = table.tryEnter();
    if (ticket == RocksTable.DROPPED) {
      return;
    }
    try {
      long pinned = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
      for (LiveFileMetaData file : table.files(db)) {
        // An earlier step may have consumed the file, and a snapshot may still need its entries.
        if (wanted.test(file)
            && (pinned == 0 || file.largestSeqno() <= pinned)
            && table.files(db).stream().anyMatch(live -> live.fileName().equals(file.fileName()))) {
          maintenance.compact(table, file.smallestKey(), file.largestKey());
        }
      }
    } finally {
      table.leave(ticket);
    }
  }
}
