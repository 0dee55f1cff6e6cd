package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.GroupSync;
import dev.quoin.kv.spi.storage.RemovalCheck;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Group commit for the write-ahead log. Writes go to RocksDB unsynced, and one sync of the log then
 * covers all waiting writers. RocksDB's built-in group commit forms smaller groups and needs more
 * hand-offs between threads. A background task syncs buffered writes.
 */
final class RocksSync {
  private final RocksDB db;
  private final @Nullable SyncMarker mark;
  private final BackgroundTask background;
  private final WriteHealth health;
  private final RemovalCheck removal;
  private final Clock clock;
  private final StorageListener listener;
  private final AtomicLong written = new AtomicLong();

  /** Replaced after a disk-full error, because a {@link GroupSync} never retries a failure. */
  private volatile GroupSync group = new GroupSync(written::get, this::syncNow, 0);

  /** Creates the group commit. A read-only engine has no {@code mark}. */
  RocksSync(
      RocksEngine engine,
      RocksOptions options,
      RocksDB db,
      @Nullable SyncMarker mark,
      WriteHealth health) {
    this.db = db;
    this.mark = mark;
    this.health = health;
    this.removal = new RemovalCheck(options.platform(), options.directory());
    this.clock = options.platform().clock();
    this.listener = options.listener();
    this.background =
        new BackgroundTask(
            options.platform().scheduler(),
            options.syncInterval(),
            () -> engine.runInGate(this::syncInBackground),
            listener::backgroundFailed);
    if (options.syncInterval().isZero() || options.externalLog()) {
      background.close();
    }
  }

  /** Schedules a sync of the log and the marker, unless one is pending. */
  void syncLater() {
    background.request();
  }

  void disableBackgroundSync() {
    background.close();
  }

  private void syncInBackground() {
    if (mark == null || !health.isWritable()) {
      return;
    }
    if (mark.synced() < db.getLatestSequenceNumber()) {
      sync();
    }
    try {
      mark.sync();
    } catch (IOException e) {
      markerFailed(e);
    }
  }

  /** Blocks until every write that completed before this call is durable. */
  void sync() {
    group.syncTo(written.incrementAndGet());
  }

  /**
   * Like {@link #sync}, for an engine that is closing. RocksDB need not resume any more, so the log
   * is synced even while it waits for space. That succeeds if only a flush has failed.
   */
  void syncOnClose() {
    try {
      sync();
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      try {
        db.syncWal();
      } catch (RocksDBException logHasFailed) {
        e.addSuppressed(logHasFailed);
        throw e;
      }
    }
  }

  /** Fails the engine if its directory was removed or replaced. */
  void checkDirectory() {
    try {
      removal.run();
    } catch (IOException e) {
      throw health.directoryRemoved(e);
    }
  }

  private long syncNow(int waiting) {
    health.check();
    long reached = written.get();
    long sequence = db.getLatestSequenceNumber();
    long start = clock.nanos();
    try {
      ResumeCheck.run(db);
      db.syncWal();
    } catch (RocksDBException e) {
      KvException failure = health.syncFailed(e);
      if (failure.code() == ErrorCode.NO_SPACE) {
        group = new GroupSync(written::get, this::syncNow, 0);
      }
      throw failure;
    }
    checkDirectory();
    updateMarker(sequence);
    listener.synced(clock.nanos() - start, waiting);
    return reached;
  }

  /**
   * Updates the sync marker. A failure is not fatal: the writes are already durable, and only
   * damage detection after a crash becomes less precise.
   */
  private void updateMarker(long sequence) {
    try {
      if (mark != null) {
        mark.advance(sequence);
      }
    } catch (IOException e) {
      markerFailed(e);
    }
  }

  private void markerFailed(IOException e) {
    listener.hint("cannot record the synced position of the write-ahead log: " + e);
  }
}
