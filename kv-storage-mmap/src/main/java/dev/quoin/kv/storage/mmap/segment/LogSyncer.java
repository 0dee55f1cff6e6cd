package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.GroupSync;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.RemovalCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Syncs the engine's log, using group commit for concurrent callers.
 *
 * <p>After each sync, it appends a watermark record with the position reached, so that recovery can
 * distinguish corruption from a torn tail. After a sync fails, all later syncs fail too.
 */
public final class LogSyncer {
  private final SegmentLog log;
  private final SegmentRoller roller;
  private final WriteLock writeLock;
  private final Clock clock;
  private final StorageListener listener;
  private final GroupSync group;

  private final CloseGate gate;
  private final RemovalCheck removal;
  private final BackgroundTask background;

  /**
   * Whether the next sync is more than a background sync, which is too rare to stop mapped appends.
   */
  private volatile boolean hasCaller;

  public LogSyncer(
      SegmentLog log,
      SegmentRoller roller,
      WriteLock writeLock,
      CloseGate gate,
      Platform platform,
      Duration interval,
      StorageListener listener) {
    this.log = log;
    this.roller = roller;
    this.writeLock = writeLock;
    this.gate = gate;
    this.removal = new RemovalCheck(platform, roller.directory());
    this.clock = platform.clock();
    this.listener = listener;
    this.group = new GroupSync(log::appended, this::syncNow, 0);
    this.background =
        new BackgroundTask(
            platform.scheduler(), interval, this::syncInBackground, listener::backgroundFailed);
    if (interval.isZero()) {
      background.close();
    }
  }

  /** Has the records appended so far synced within the sync interval. Never throws. */
  public void syncLater() {
    background.request();
  }

  public void stopBackgroundSyncs() {
    background.close();
  }

  private void syncInBackground() {
    int ticket = gate.enter();
    try {
      syncForBackgroundWork();
    } finally {
      gate.leave(ticket);
    }
  }

  /** Blocks until all writes so far are durable. For rare background work: mapped appends go on. */
  public void syncForBackgroundWork() {
    writeLock.lock(); // the write that prompted this sync may not be visible yet
    writeLock.unlock();
    group.syncTo(log.appended());
  }

  /** Blocks until the log is durable up to {@code position}. */
  public void syncTo(long position) {
    hasCaller = true;
    group.syncTo(position);
  }

  private long syncNow(int waiting) {
    long target;
    Segment active;
    int end;
    List<Segment> full;
    writeLock.lock();
    try {
      checkNotFailed();
      if (hasCaller) {
        hasCaller = false;
        log.stopMappedAppends();
      }

      target = log.appended();
      active = log.active();
      end = log.end();
      full = roller.unsealed();
    } finally {
      writeLock.unlock();
    }
    long began = clock.nanos();
    try {
      for (Segment segment : full) {
        segment.forceFull();
      }
      active.force();
      removal.run();
    } catch (IOException e) {
      log.syncFailed(e);
      listener.backgroundFailed(e);
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot sync the log: " + e, e);
    }

    listener.synced(clock.nanos() - began, waiting);
    recordWatermark(active, end);
    roller.synced();
    return target;
  }

  private void checkNotFailed() {
    KvException failed = log.failure();
    if (failed != null) {
      throw failed;
    }
  }

  private void recordWatermark(Segment segment, int offset) {
    writeLock.lock();
    try {
      if (log.failure() == null) {
        log.appendWatermark(segment.id, offset);
      }
    } catch (KvException e) {
      // The sync has succeeded; only the detection of damage is weaker.
      listener.backgroundFailed(e);
    } finally {
      writeLock.unlock();
    }
  }
}
