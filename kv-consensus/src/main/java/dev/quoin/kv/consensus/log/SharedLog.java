package dev.quoin.kv.consensus.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The write-ahead log of a node: the logs of all of its groups in one physical log. Thread-safe,
 * and owns no thread; the physical log is closed by whoever opened it.
 *
 * <p>Groups write at any time, and one {@link #sync} makes durable what all of them wrote before
 * it. What is on disk is the last state of each group, its entries from the first one that is
 * needed on, and as much that is void as {@link #carryForward} leaves there.
 */
public final class SharedLog {
  /** The smallest target of {@link #open}. */
  public static final long LEAST_TARGET_BYTES = 16 << 10;

  private final PhysicalLog log;
  private final Appends appends;
  private final LogCompactor carrier;
  private final Map<Long, GroupLog> groups;

  private SharedLog(
      PhysicalLog log,
      Appends appends,
      Extent extent,
      long targetBytes,
      SharedLogListener listener) {
    this.log = log;
    this.appends = appends;
    this.groups = new ConcurrentHashMap<>(new Recovery(log, appends, extent).run());
    this.carrier = new LogCompactor(log, appends, extent, groups.values(), targetBytes, listener);
  }

  /**
   * Reads a physical log through, which belongs to the result alone as long as it is used.
   *
   * @param targetBytes about how long the physical log may become before what is needed of its
   *     oldest part is written again and the rest dropped
   * @throws KvException DAMAGED if a record makes no sense or an entry is missing; FORMAT_TOO_NEW
   */
  public static SharedLog open(PhysicalLog log, long targetBytes, SharedLogListener listener) {
    if (targetBytes < LEAST_TARGET_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "targetBytes: %s (expected: >= %s)".formatted(targetBytes, LEAST_TARGET_BYTES));
    }
    Extent extent = new Extent(targetBytes / 16);
    Appends appends = new Appends(log, extent, listener);
    return new SharedLog(log, appends, extent, targetBytes, listener);
  }

  /** Returns the log of a group, which is empty if there was none. Writes nothing. */
  public GroupLog group(long group) {
    return groups.computeIfAbsent(
        group, number -> new GroupLog(number, log, appends, GroupState.EMPTY, 0, new EntryRun(1)));
  }

  /** Returns the numbers of the groups that have something in the log. */
  public Set<Long> groups() {
    Map<Long, GroupLog> written = new TreeMap<>(groups);
    written.values().removeIf(GroupLog::isFresh);
    return written.keySet();
  }

  /**
   * Makes void all that a group wrote; a later {@link #group} of that number begins anew. The old
   * one refuses writes from now on: CLOSED.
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
   * Returns how much was written so far, in a unit that grows with every record: nothing needs a
   * sync that was written before an earlier one, when this said the same. Never blocks.
   *
   * @throws KvException IN_DOUBT if something failed before: the node has to stop
   */
  public long written() {
    appends.check(Outcome.IN_DOUBT);
    return log.endPosition();
  }

  /**
   * Makes durable all that was written before this call, by whatever group. Blocks; callers at the
   * same time share one sync of the device.
   *
   * @throws KvException IN_DOUBT if it failed, or something failed before: nothing that was not
   *     durable yet may be counted on, and the node has to stop
   */
  public void sync() {
    appends.sync();
  }

  /**
   * Does a step of making room: writes again, at the end, a part of what is still needed of the
   * oldest records; once all of that is written and durable, the oldest records are dropped. Long
   * entries that nobody has applied are not written again before the log is a multiple of their
   * size. For one thread at a time, beside those that write; blocks in reads, writes and syncs.
   *
   * @return whether another step would find something to do at once
   * @throws KvException if something failed; the node has to stop then, as after a failed write
   */
  public boolean carryForward() {
    return carrier.step();
  }

  /**
   * Returns up to which entry a group should cut its log, so that this one keeps to its target and
   * nothing has to be carried forward; 0 if there is no need.
   */
  public long surplus(long group) {
    GroupLog its = groups.get(group);
    return its == null ? 0 : its.lastIndexBefore(carrier.crowdedBefore());
  }

  /**
   * Drops what is void at the beginning, and writes nothing: all that can be done about the length
   * of the log on a full disk. As {@link #carryForward} otherwise.
   */
  public void dropVoid() {
    carrier.drop();
  }

  /** Returns about how many bytes of records the physical log holds. */
  public long bytes() {
    return carrier.bytes();
  }
}
