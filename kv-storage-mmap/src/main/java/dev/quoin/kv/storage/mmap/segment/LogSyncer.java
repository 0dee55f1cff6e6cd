package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.GroupSync;
import java.io.IOException;
import java.util.List;

/**
 * Syncs the engine's log, using group commit for concurrent callers.
 *
 * <p>Before each sync, it appends a watermark record with the position that the previous sync
 * reached, so that recovery can distinguish corruption from a torn tail. After a sync fails, all
 * later syncs fail too.
 */
public final class LogSyncer {
  private final SegmentLog log;
  private final SegmentRoller roller;
  private final WriteLock writeLock;
  private final Clock clock;
  private final StorageListener listener;
  private final GroupSync group;

  /** The position reached by the last sync and not yet logged; segment 0 means none. */
  private long markSegment;

  private int markOffset;

  public LogSyncer(
      SegmentLog log,
      SegmentRoller roller,
      WriteLock writeLock,
      Clock clock,
      StorageListener listener) {
    this.log = log;
    this.roller = roller;
    this.writeLock = writeLock;
    this.clock = clock;
    this.listener = listener;
    this.group = new GroupSync(log::appended, this::syncNow, 0);
  }

  /** Blocks until the log is durable up to {@code position}. */
  public void syncTo(long position) {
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
      log.stopMappedAppends();
      if (markSegment != 0) {
        recordWatermark();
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
    } catch (IOException e) {
      listener.backgroundFailed(e);
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot sync the log: " + e, e);
    }
    markSegment = active.id;
    markOffset = end;
    listener.synced(clock.nanos() - began, waiting);
    return target;
  }

  private void checkNotFailed() {
    KvException failed = log.failure();
    if (failed != null) {
      throw failed;
    }
  }

  private void recordWatermark() {
    try {
      log.appendWatermark(markSegment, markOffset);
      markSegment = 0;
    } catch (KvException e) {
      // A missing watermark only weakens corruption detection, so the sync can proceed.
      checkNotFailed();
    }
  }
}
