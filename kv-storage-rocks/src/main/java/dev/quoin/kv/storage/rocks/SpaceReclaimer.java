package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Closers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Compacts away deleted data. RocksDB records a delete as a tombstone, which frees nothing and
 * which a scan has to skip (about 125 ms per million) until compaction drops it. RocksDB compacts
 * by the size of its levels, so it leaves the tombstones in a table that receives no more data.
 *
 * <p>The state of the store says what is owed; see {@link TableFiles}. Background tasks do that
 * work after opening, deletes and flushes, when the disk is full, and when tombstones slow down a
 * scan. Closing does a bounded share of it, and so does a write before it is rejected.
 */
final class SpaceReclaimer {
  /** Lets deletes accumulate, because a run rewrites every file that they touch. */
  private static final Duration FULL_DISK_DELAY = Duration.ofMillis(250);

  private static final Duration CHECK_DELAY = Duration.ofSeconds(1);

  /** Minimum time between runs, which are futile while an old snapshot pins tombstones. */
  private static final long SLOW_TABLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Says when a file is worth compacting.
   *
   * @param withOverwrites whether every newer entry counts as hiding one, or only a tombstone
   * @param ratio the share of the file that must be hidden
   */
  private record Rule(boolean withOverwrites, double ratio) {
    static final Rule USUAL = new Rule(false, 1.0 / 4);
    static final Rule FULL_DISK = new Rule(true, 1.0 / 32);

    long hiding(LiveFileMetaData file) {
      return withOverwrites ? file.numEntries() : file.numDeletions();
    }
  }

  /** How long a caller's thread may keep starting compactions. */
  private static final long SHARE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Five seconds, in which RocksDB usually finishes a compaction of the largest size. */
  private static final int MAX_POLLS_ON_CLOSE = 1_000;

  private final RocksEngine engine;
  private final RocksOptions options;
  private final RocksDB db;
  private final RocksTables tables;
  private final RocksMaintenance maintenance;
  private final DiskSpaceGuard space;
  private final BackgroundTask fullDiskTask;
  private final BackgroundTask slowTableTask;
  private final BackgroundTask reshape;
  private final BackgroundTask checkTask;
  private final AtomicLong nextSlowTableNanos;

  /** Held during each compaction, because a full disk has headroom for only one. */
  private final ReentrantLock stepLock = new ReentrantLock(true);

  private volatile @Nullable RocksTable slowTable;
  private volatile boolean cleansUpOnClose = true;
  private volatile boolean running;
  private volatile long capacity;
  private long lastFileBytes;

  private interface Work {
    void run() throws RocksDBException;
  }

  /** Work on one table, inside its gate. */
  private interface TableWork {
    void run(RocksTable table, TableFiles files) throws RocksDBException;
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
    this.fullDiskTask = task(FULL_DISK_DELAY, this::reclaimForFullDisk);
    this.slowTableTask = task(Duration.ZERO, this::compactSlowTable);
    this.reshape = task(Duration.ZERO, this::reshape);
    this.checkTask = task(CHECK_DELAY, this::check);
    if (options.readOnly()) {
      close();
    }
  }

  /** Schedules a check for deleted data that is worth compacting. */
  void checkSoon() {
    checkTask.request();
  }

  /** Schedules the compaction of all tombstones, because the disk is full. */
  void onDiskFull() {
    fullDiskTask.request();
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
      checkSoon();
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

  /**
   * Reclaims space for a write that was rejected for lack of it, so that the caller can try once
   * more. Throws any other failure. The caller must be outside all gates.
   */
  void reclaimOrThrow(KvException failure) {
    if (failure.code() != ErrorCode.NO_SPACE || failure.outcome() != Outcome.NOT_APPLIED) {
      throw failure;
    }
    try {
      engine.runInGate(() -> run(this::reclaimForWrite));
    } catch (KvException e) {
      failure.addSuppressed(e);
      throw failure;
    }
  }

  private void reclaimForWrite() throws RocksDBException {
    // One unflushed entry of a rarely written table, such as the expiry index, keeps all later
    // write-ahead logs, although the other tables have flushed their part.
    if (db.getSortedWalFiles().size() > 1 && space.hasSpaceToFlush()) {
      tables.flush();
    }
    compactGarbage(Rule.FULL_DISK, share());
  }

  /** Lets a replica stop quickly. A node runs long enough for the background tasks. */
  void skipCleanupOnClose() {
    cleansUpOnClose = false;
  }

  /**
   * Does a share of the owed work, because a process may never live long enough for a compaction in
   * the background. The engine's gate must be closed, and the tables still open. Never throws.
   */
  void cleanUpOnClose() {
    try {
      if (cleansUpOnClose) {
        maintenance.resumeCompaction();
        run(() -> {
          compactGarbage(Rule.USUAL, share());
          awaitCompactions();
        });
      }
    } catch (RuntimeException | Error e) {
      options.listener().backgroundFailed(e);
    }
  }

  /** Ends the background tasks without waiting for them. */
  void close() {
    fullDiskTask.close();
    slowTableTask.close();
    reshape.close();
    checkTask.close();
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

  /** Returns a supplier of the time that is left of a share which starts now. */
  private LongSupplier share() {
    long start = engine.clock().nanos();
    return () -> SHARE_NANOS - (engine.clock().nanos() - start);
  }

  private static long noLimit() {
    return Long.MAX_VALUE;
  }

  private void check() throws RocksDBException {
    compactGarbage(Rule.USUAL, SpaceReclaimer::noLimit);
    // RocksDB moves files that overlap no other to its last level as they are, so a queue would
    // leave one with every flush.
    int lastLevel = db.numberLevels() - 1;
    forEachTable((table, files) -> {
      compact(
          table,
          unpinned(files, f -> f.level() == lastLevel && isMostlyTombstones(f)),
          SpaceReclaimer::noLimit);
      maintenance.mergeIfFragmented(table);
    });
  }

  private void compactGarbage(Rule rule, LongSupplier nanosLeft) throws RocksDBException {
    long minBytes = space.shape().minGarbageBytes();
    if (anyTable((table, files) -> hasUnflushedGarbage(table, files, rule, minBytes))
        && space.hasSpaceToFlush()) {
      tables.flush();
    }
    forEachTable((table, files) -> {
      if (!files.wasteful(rule::hiding, rule.ratio(), minBytes).isEmpty()) {
        long oldest = oldestSnapshot();
        ToLongFunction<LiveFileMetaData> unpinned =
            file -> file.largestSeqno() <= oldest ? rule.hiding(file) : 0;
        compact(table, files.wasteful(unpinned, rule.ratio(), minBytes), nanosLeft);
        checkSoon(); // for what a snapshot has pinned
      }
    });
  }

  private boolean hasUnflushedGarbage(RocksTable table, TableFiles files, Rule rule, long minBytes)
      throws RocksDBException {
    long bytes = table.deletes.estimate();
    if (rule.withOverwrites()) {
      bytes += db.getLongProperty(table.handle, "rocksdb.cur-size-all-mem-tables");
    }
    return bytes >= Math.max(minBytes, (long) ((double) files.bytes() * rule.ratio()));
  }

  /** Waits while RocksDB's own compactions are far behind, because closing discards their work. */
  private void awaitCompactions() throws RocksDBException {
    int lastLevel = db.numberLevels() - 1;
    long stepBytes = space.shape().stepBytes();
    for (int i = 0;
        i < MAX_POLLS_ON_CLOSE
            && anyTable((table, files) -> files.isCompactionBehind(lastLevel, stepBytes))
            && db.getLongProperty("rocksdb.num-running-compactions") > 0;
        i++) {
      LockSupport.parkNanos(this, POLL_NANOS);
    }
  }

  private void reclaimForFullDisk() throws RocksDBException {
    running = true;
    try {
      if (space.hasSpaceToFlush()) {
        tables.flush();
      }
      forEachTable((table, files) ->
          compact(
              table, unpinned(files, file -> file.numDeletions() > 0), SpaceReclaimer::noLimit));
      compactGarbage(Rule.FULL_DISK, SpaceReclaimer::noLimit);
    } finally {
      running = false;
    }
  }

  private void compactSlowTable() throws RocksDBException {
    RocksTable slow = Objects.requireNonNull(slowTable);
    tables.flushDeletes(slow);
    forEachTable((table, files) -> {
      if (table == slow) {
        compact(
            table, unpinned(files, SpaceReclaimer::isMostlyTombstones), SpaceReclaimer::noLimit);
      }
    });
  }

  private static boolean isMostlyTombstones(LiveFileMetaData file) {
    return file.numDeletions() >= RocksTables.MANY_TOMBSTONES
        && 2 * file.numDeletions() >= file.numEntries();
  }

  private void reshape() throws RocksDBException {
    TreeShape grown = space.grownShape(capacity);
    if (grown != null) {
      tables.reshape(grown);
      space.reshaped(grown);
    }
  }

  /** Returns the wanted files, except those that hide entries which a snapshot may still need. */
  private List<LiveFileMetaData> unpinned(TableFiles files, Predicate<LiveFileMetaData> wanted)
      throws RocksDBException {
    long oldest = oldestSnapshot();
    return files.all().stream().filter(wanted.and(file -> file.largestSeqno() <= oldest)).toList();
  }

  private long oldestSnapshot() throws RocksDBException {
    long sequence = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
    return sequence == 0 ? Long.MAX_VALUE : sequence;
  }

  private void compact(RocksTable table, List<LiveFileMetaData> files, LongSupplier nanosLeft)
      throws RocksDBException {
    for (LiveFileMetaData file : files) {
      if (!tryLockStep(nanosLeft.getAsLong())) {
        return;
      }
      try {
        // An earlier step may have consumed the file.
        if (table.files(db).all().stream()
            .anyMatch(live -> live.fileName().equals(file.fileName()))) {
          maintenance.compact(table, file.smallestKey(), file.largestKey());
        }
      } finally {
        stepLock.unlock();
      }
    }
  }

  private boolean tryLockStep(long nanos) {
    try {
      return nanos > 0 && stepLock.tryLock(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private interface TableTest {
    boolean holds(RocksTable table, TableFiles files) throws RocksDBException;
  }

  private boolean anyTable(TableTest test) {
    List<RocksTable> matches = new ArrayList<>();
    forEachTable((table, files) -> {
      if (test.holds(table, files)) {
        matches.add(table);
      }
    });
    return !matches.isEmpty();
  }

  /** One table's lack of space does not stop the work on the others, which may free some. */
  private void forEachTable(TableWork work) {
    List<LiveFileMetaData> files = db.getLiveFilesMetaData();
    try (Closers steps = new Closers()) {
      for (RocksTable table : tables.all()) {
        steps.add(() -> {
          int ticket = table.tryEnter();
          if (ticket != RocksTable.DROPPED) {
            try {
              run(() -> work.run(table, table.filesAmong(files)));
            } finally {
              table.leave(ticket);
            }
          }
        });
      }
    }
  }
}
