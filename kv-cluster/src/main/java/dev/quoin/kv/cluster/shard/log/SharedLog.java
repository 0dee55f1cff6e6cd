package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A node's write-ahead log, which stores the logs of all its groups in one physical log.
 * Thread-safe. It starts no threads, and the caller closes the physical log.
 *
 * <p>Groups write at any time, and one {@link #sync} makes all earlier writes durable. The disk
 * holds each group's latest state and live entries, plus the obsolete records that {@link #compact}
 * has not dropped yet.
 */
public final class SharedLog {
  /** The smallest target size that {@link #open} accepts. */
  public static final long MIN_TARGET_BYTES = 16 << 10;

  private final PhysicalLog log;
  private final LogAppender appender;
  private final LogCompactor compactor;
  private final Map<Long, GroupLog> groups;

  private SharedLog(PhysicalLog log, LogAppender appender, SizeEstimator sizes, long targetBytes) {
    this.log = log;
    this.appender = appender;
    this.groups = new ConcurrentHashMap<>(new Recovery(log, appender, sizes).run());
    this.compactor = new LogCompactor(log, appender, sizes, groups.values(), targetBytes);
  }

  /**
   * Opens the shared log by replaying {@code log}, which it then uses exclusively.
   *
   * @param targetBytes the approximate size of the physical log at which compaction starts
   * @throws KvException DAMAGED if a record is malformed or an entry is missing; FORMAT_TOO_NEW
   */
  public static SharedLog open(PhysicalLog log, long targetBytes) {
    if (targetBytes < MIN_TARGET_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "targetBytes: %s (expected: >= %s)".formatted(targetBytes, MIN_TARGET_BYTES));
    }
    SizeEstimator sizes = new SizeEstimator(targetBytes / 16);
    LogAppender appender = new LogAppender(log, sizes);
    return new SharedLog(log, appender, sizes, targetBytes);
  }

  /** Returns a group's log, which is empty for a new group. Writes nothing. */
  public GroupLog group(long group) {
    return groups.computeIfAbsent(
        group,
        number -> new GroupLog(number, log, appender, GroupState.EMPTY, 0, new EntryIndex(1)));
  }

  /** Returns the numbers of the groups that have records in the log. */
  public Set<Long> groups() {
    Map<Long, GroupLog> written = new TreeMap<>(groups);
    written.values().removeIf(GroupLog::isFresh);
    return written.keySet();
  }

  /**
   * Deletes all records of a group. Its {@link GroupLog} then rejects writes with CLOSED, and
   * {@link #group} returns a new, empty log.
   */
  public void forget(long group) {
    groups.computeIfPresent(
        group,
        (number, known) -> {
          known.forget();
          return null;
        });
  }

  /**
   * Returns a counter that increases with every record. If it has not changed since the last sync
   * began, there is nothing to sync. Never blocks.
   *
   * @throws KvException IN_DOUBT if an earlier write failed; the node must stop
   */
  public long written() {
    appender.check(Outcome.IN_DOUBT);
    return log.endPosition();
  }

  /**
   * Blocks until the earlier writes of all groups are durable. Concurrent callers share one sync.
   *
   * @throws KvException IN_DOUBT if this sync or an earlier write failed; unsynced writes may be
   *     lost, and the node must stop
   */
  public void sync() {
    appender.sync();
  }

  /**
   * Runs one compaction step, which copies some of the oldest live records to the end of the log.
   * Once all copies are durable, the oldest records are dropped. Large unapplied entries are not
   * copied until the log is several times their size. Blocks on I/O. Call it from one thread at a
   * time; groups may write concurrently.
   *
   * @return whether more compaction work is ready
   * @throws KvException if the step fails; the node must stop, as after a failed write
   */
  public boolean compact() {
    return compactor.step();
  }

  /**
   * Returns the index up to which a group should release its entries so that the log stays within
   * its target size without copying, or 0 if there is no need.
   */
  public long releasableIndex(long group) {
    GroupLog groupLog = groups.get(group);
    return groupLog == null ? 0 : groupLog.lastIndexBefore(compactor.releaseBefore());
  }

  /** Returns the index of a group's last entry, or 0. */
  public long lastIndex(long group) {
    GroupLog groupLog = groups.get(group);
    return groupLog == null ? 0 : groupLog.lastIndex();
  }

  /** Returns the number of entries that a group's consensus has not released. */
  public long retainedEntries(long group) {
    GroupLog groupLog = groups.get(group);
    return groupLog == null ? 0 : groupLog.lastIndex() - groupLog.firstConsensusIndex() + 1;
  }

  /** Returns the number of older entries that a group keeps for its engine or for a transfer. */
  public long heldEntries(long group) {
    GroupLog groupLog = groups.get(group);
    return groupLog == null ? 0 : groupLog.firstConsensusIndex() - groupLog.firstIndex();
  }

  /**
   * Drops obsolete records from the start of the log without copying any, so it also works on a
   * full disk. Otherwise behaves like {@link #compact}.
   */
  public void dropObsolete() {
    compactor.drop();
  }

  /** Changes the target size. Sizes are still sampled at a sixteenth of the original target. */
  public void setTargetBytes(long bytes) {
    compactor.setTargetBytes(Math.max(MIN_TARGET_BYTES, bytes));
  }

  /** Returns the approximate size of the records in the physical log. */
  public long bytes() {
    return compactor.bytes();
  }
}
