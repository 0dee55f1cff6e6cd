package dev.quoin.kv.cluster.shard.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.util.Collection;

/**
 * Bounds the size of the physical log by dropping obsolete records from its start. Live records in
 * the way are first copied to the end, provided that they make up at most half of the bytes to be
 * dropped. The log therefore stays within about the target size or three times the live data,
 * whichever is larger.
 */
final class LogCompactor {
  /** The bytes copied per step, limited so that the calling thread can do other work in between. */
  private static final long STEP_BYTES = 1 << 20;

  private final PhysicalLog log;
  private final LogAppender appender;
  private final SizeEstimator sizes;
  private final Collection<GroupLog> groups;

  /** The position before which live records are being copied, or 0 if no compaction is running. */
  @GuardedBy("this")
  private long cut;

  private volatile long targetBytes;

  LogCompactor(
      PhysicalLog log,
      LogAppender appender,
      SizeEstimator sizes,
      Collection<GroupLog> groups,
      long targetBytes) {
    this.log = log;
    this.appender = appender;
    this.sizes = sizes;
    this.groups = groups;
    this.targetBytes = targetBytes;
  }

  void setTargetBytes(long bytes) {
    targetBytes = bytes;
  }

  long bytes() {
    return sizes.bytes();
  }

  /** Returns the position before which groups should release entries to avoid copying, or 0. */
  long releaseBefore() {
    return sizes.positionFollowedBy(targetBytes / 8 * 3);
  }

  synchronized boolean step() {
    appender.check(Outcome.NOT_APPLIED);
    try {
      if (cut == 0 && dropObsolete()) {
        cut = worthwhileCut();
      }
      return cut != 0 && copyStep();
    } catch (RuntimeException | Error e) {
      throw appender.fail(e);
    }
  }

  synchronized void drop() {
    appender.check(Outcome.NOT_APPLIED);
    try {
      dropObsolete();
    } catch (RuntimeException | Error e) {
      throw appender.fail(e);
    }
  }

  @GuardedBy("this")
  private boolean copyStep() {
    // On a nearly full disk, the room that a small log keeps for copies can be less than a step.
    long quota = Math.min(STEP_BYTES, targetBytes / 2);
    for (GroupLog group : groups) {
      quota -= group.copyForward(cut, quota);
      if (quota <= 0) {
        return true;
      }
    }
    cut = 0;
    return dropObsolete() && worthwhileCut() != 0;
  }

  /**
   * Drops the records before the first live record of any group. Even that takes a block of the
   * disk. Returns false if there is none, so that the files stay until a later round.
   */
  @GuardedBy("this")
  private boolean dropObsolete() {
    // Read the end first, so that concurrent appends are at or after this position.
    long lowest = log.endPosition();
    for (GroupLog group : groups) {
      lowest = group.lowestPosition(lowest);
    }
    long bytes = sizes.bytesBefore(lowest);
    if (bytes > 0) {
      // The copies and the superseding records must be durable before the old records go.
      appender.sync();
      try {
        log.dropBefore(lowest);
        sizes.dropBefore(lowest);
      } catch (KvException e) {
        if (e.code() != ErrorCode.NO_SPACE || e.outcome() != Outcome.NOT_APPLIED) {
          throw e;
        }
        return false;
      }
    }
    return true;
  }

  private long worthwhileCut() {
    if (sizes.bytes() <= targetBytes) {
      return 0;
    }
    long candidate = sizes.positionFollowedBy(targetBytes / 2);
    long reclaimed = sizes.bytesBefore(candidate);
    long live = groups.stream().mapToLong(group -> group.bytesBefore(candidate)).sum();
    return reclaimed > 0 && live * 2 <= reclaimed ? candidate : 0;
  }
}
