package dev.quoin.kv.cluster.shard.space;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.space.Fullness.Use;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.operation.Submission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the nodes that hold a shard have room for a write, from their latest reports. A
 * node that is not live, or whose release reports nothing, rejects nothing. Thread-safe.
 *
 * <p>A report is outdated by the writes in flight. Each report therefore comes with an
 * <em>allowance</em>: this node's share of the reporter's spare room. Writes beyond it fail with
 * OVERLOADED until the next report, which slows writers down as they near the limit, and keeps them
 * within the headroom.
 */
public final class Admission {
  /** A node's latest report, and what this node may still add to it. */
  private record Report(
      String node, Fullness fullness, AtomicLong memoryAllowance, AtomicLong diskAllowance) {}

  private final String self;
  private final IntPredicate isEssentialKeyspace;
  private final Map<String, Report> reports = new ConcurrentHashMap<>();
  private final AtomicLong copiedIndexBytes = new AtomicLong();

  private volatile Map<Long, Use> fullIndexes = Map.of();

  /**
   * Creates the admission of the node named {@code self}. Without reports it admits everything.
   *
   * @param isEssentialKeyspace accepts the keyspaces whose writes are {@link Priority#ESSENTIAL}
   */
  public Admission(String self, IntPredicate isEssentialKeyspace) {
    this.isEssentialKeyspace = isEssentialKeyspace;
    this.self = self;
  }

  /** Records how full a node is, which may be this one, or that it no longer reports that. */
  public void report(String node, @Nullable Fullness fullness) {
    if (fullness == null) {
      reports.remove(node);
      return;
    }
    // Any node may lead shards of the reporter, and a report may miss the writes of one period.
    int shares = 2 * (reports.size() + (reports.containsKey(node) ? 0 : 1));
    reports.put(
        node,
        new Report(
            node,
            fullness,
            allowance(fullness.memory(), shares),
            allowance(fullness.disk(), shares)));
  }

  private static AtomicLong allowance(Use use, int shares) {
    return new AtomicLong((use.spareBytes(Priority.DATA) + use.headroomBytes() / 2) / shares);
  }

  /** Forgets the reports of all other nodes except these. */
  public void retain(Set<String> peers) {
    reports.keySet().removeIf(node -> !node.equals(self) && !peers.contains(node));
  }

  /** Sets the local replicas that have reached a memory limit of their own, by group. */
  public void setFullIndexes(Map<Long, Use> indexes) {
    fullIndexes = Map.copyOf(indexes);
  }

  /** Returns the latest report of each node, by name. */
  public Map<String, Fullness> reports() {
    Map<String, Fullness> all = new TreeMap<>();
    reports.forEach((node, report) -> all.put(node, report.fullness));
    return all;
  }

  /** Returns the latest report of this node, or null before the first. */
  public @Nullable Fullness own() {
    Report report = reports.get(self);
    return report == null ? null : report.fullness;
  }

  /**
   * Returns how much index memory new keys of a local replica may still take; 0 or less if none.
   */
  public long spareMemoryBytes(long group, Priority priority) {
    Fullness own = own();
    Use index = fullIndex(group);
    long spare = own == null ? Long.MAX_VALUE : own.memory().spareBytes(priority);
    return index == null ? spare : Math.min(spare, index.spareBytes(priority));
  }

  /**
   * Admits a command that this node is about to propose.
   *
   * @param peers the other nodes that vote in the group
   * @return null if the command may be proposed, or else why not, as NOT_APPLIED
   */
  public @Nullable KvException admit(
      long group, List<String> peers, StoredKeys keys, Submission submission) {
    return submission.command().addsData()
        ? admit(group, peers, keys, submission, Growth::add)
        : null;
  }

  /** Admits writes to the local replica of an eventual shard. Each replica decides for itself. */
  public @Nullable KvException admit(
      long group, StoredKeys keys, List<Cell> cells, Priority priority) {
    return admit(group, List.of(), keys, cells, (growth, all) -> growth.add(all).raiseTo(priority));
  }

  private <W> @Nullable KvException admit(
      long group, List<String> peers, StoredKeys keys, W write, BiConsumer<Growth, W> add) {
    // Counting every key as new saves the lookups. It never decides a rejection, because a report
    // may arrive in between.
    return !isShort(group, peers)
            && measureAndReserve(group, peers, StoredKeys.NONE, write, add) == null
        ? null
        : measureAndReserve(group, peers, keys, write, add);
  }

  private <W> @Nullable KvException measureAndReserve(
      long group, List<String> peers, StoredKeys keys, W write, BiConsumer<Growth, W> add) {
    Growth growth = new Growth(isEssentialKeyspace, keys);
    try {
      add.accept(growth, write);
    } catch (KvException unreadable) {
      return unreadable;
    }
    return reserve(group, peers, growth);
  }

  /** Returns whether memory is so short that it is worth reading which keys are new. */
  private boolean isShort(long group, List<String> peers) {
    for (int i = -1; i < peers.size(); i++) {
      Report report = reports.get(i < 0 ? self : peers.get(i));
      if (report != null
          && (report.fullness.memory().isFull() || report.memoryAllowance.get() <= 0)) {
        return true;
      }
    }
    return fullIndex(group) != null;
  }

  private @Nullable Use fullIndex(long group) {
    Map<Long, Use> indexes = fullIndexes;
    return indexes.isEmpty() ? null : indexes.get(group);
  }

  private @Nullable KvException reserve(long group, List<String> peers, Growth growth) {
    Use index = fullIndex(group);
    if (index != null && growth.memoryBytes() > 0 && !index.allows(growth.memoryPriority())) {
      return noSpace(
          "the index of group %s is full (%s bytes, with a limit of %s), so new keys are rejected; delete entries, raise index-memory-bytes, or split the pool"
              .formatted(group, index.usedBytes(), index.limitBytes()));
    }
    KvException overloaded = null;
    for (int i = -1; i < peers.size(); i++) {
      Report report = reports.get(i < 0 ? self : peers.get(i));
      KvException rejection = report == null ? null : check(report, growth);
      if (rejection != null && rejection.code() == ErrorCode.NO_SPACE) {
        return rejection;
      }
      overloaded = rejection == null ? overloaded : rejection;
    }
    for (int i = -1; i < peers.size() && overloaded == null; i++) {
      Report report = reports.get(i < 0 ? self : peers.get(i));
      if (report != null) {
        report.memoryAllowance.addAndGet(-growth.memoryBytes());
        report.diskAllowance.addAndGet(-growth.diskBytes());
      }
    }
    return overloaded;
  }

  private @Nullable KvException check(Report report, Growth growth) {
    Fullness fullness = report.fullness;
    // The cluster's own writes stop within the headroom, so another program has filled that disk.
    // Rejecting writes cannot save the replica, and the others can continue without it.
    if (fullness.disk().isExhausted() && !report.node.equals(self)) {
      return null;
    }
    boolean needsMemory = growth.memoryBytes() > 0;
    boolean needsDisk = growth.diskBytes() > 0;
    if (needsMemory && !fullness.memory().allows(growth.memoryPriority())) {
      return noSpace(
          fullness.memory().isFull() ? fullness.memoryWarning(report.node) : null, report);
    } else if (needsDisk && !fullness.disk().allows(growth.diskPriority())) {
      return noSpace(fullness.disk().isFull() ? fullness.diskWarning(report.node) : null, report);
    } else if ((isPaced(growth.memoryPriority()) && report.memoryAllowance.get() <= 0)
        || (isPaced(growth.diskPriority()) && report.diskAllowance.get() <= 0)) {
      return KvException.notApplied(
          ErrorCode.OVERLOADED,
          "writes arrive faster than node %s reports its remaining memory and disk space; retry shortly"
              .formatted(report.node));
    }
    return null;
  }

  private static boolean isPaced(Priority priority) {
    return priority == Priority.DATA
        || priority == Priority.TOMBSTONES
        || priority == Priority.EXCHANGE;
  }

  /** Returns the failure for a full node or, without a warning, for background work before that. */
  private static KvException noSpace(@Nullable String warning, Report report) {
    return noSpace(
        warning != null
            ? warning
            : "node %s keeps its remaining room for clients (index memory: %s%% full, disk: %s%% full)"
                .formatted(
                    report.node,
                    report.fullness.memory().percent(),
                    report.fullness.disk().percent()));
  }

  private static KvException noSpace(String message) {
    return KvException.notApplied(ErrorCode.NO_SPACE, message);
  }

  /**
   * Reserves memory for the second copy of an index that exists while a replica fetches a snapshot.
   * One copy is always allowed, and uses the memory that is kept for old versions of the indexes.
   *
   * @return false if the transfer must wait for another one; otherwise call {@link #releaseCopy}
   */
  public boolean tryReserveCopy(long indexBytes) {
    Fullness own = own();
    long before = copiedIndexBytes.getAndAdd(indexBytes);
    if (before == 0
        || own == null
        || before + indexBytes <= own.memory().spareBytes(Priority.DATA)) {
      return true;
    }
    releaseCopy(indexBytes);
    return false;
  }

  public void releaseCopy(long indexBytes) {
    copiedIndexBytes.addAndGet(-indexBytes);
  }
}
