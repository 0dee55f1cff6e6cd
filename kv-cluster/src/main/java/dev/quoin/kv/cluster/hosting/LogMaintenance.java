package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.shard.eventual.PeerDirectory;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.group.PeerHealth;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.replica.ReplicaMemory;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * Keeps a node's shared log near its target size, and its number of entries within the heap. Not
 * thread-safe.
 *
 * <p>A replica that lacks released entries needs a snapshot, which costs much more than the
 * entries. But it may lack them for any length of time, and its trouble must not fill this node's
 * disk. So one rule covers every replica, whether it is slow, joining, copying, full, stalled or
 * down: the node keeps the entries that it lacks until the log reaches its {@linkplain #limitBytes
 * limit}, and then releases the old entries without waiting for any replica.
 *
 * <p>Each group also limits its number of entries, whatever their size. Its periodic snapshot keeps
 * only the last 5,000 by default, so a replica that has missed more may need a copy much earlier.
 */
record LogMaintenance(
    SharedLog log,
    long targetBytes,
    ReplicaMemory memory,
    DiskSpace diskSpace,
    HostedGroups groups,
    PeerDirectory nodes,
    PeerHealth peers) {
  private static final Duration IDLE = Duration.ofMillis(500);

  /** The log may grow to this multiple of its target size for replicas that are behind. */
  private static final int MAX_GROWTH = 4;

  /** Divides the target size on a nearly full disk, so that the log can cycle through two files. */
  private static final int SHRINK_IF_SCARCE = 8;

  /** The approximate memory of an entry without its payload, in Raft and in the log's index. */
  private static final int ENTRY_BYTES = 160;

  /** The most memory that an entry takes if it is only in the log's index. */
  private static final int HELD_ENTRY_BYTES = 32;

  /** What a group keeps however many there are, so that a slow follower needs no snapshot. */
  private static final int MIN_ENTRIES = 64;

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    log.setTargetBytes(currentTargetBytes());
    List<GroupMember> members = groups.all().stream().map(GroupReplica::member).toList();
    boolean isAtLimit = log.bytes() > limitBytes();
    boolean holdsTooMany = holdsTooManyEntries(members);
    for (GroupReplica replica : groups.all()) {
      GroupMember member = replica.member();
      long surplus = log.releasableIndex(member.id());
      // A leader knows which members are behind, and waits for them. A follower knows only which
      // are absent, and keeps their entries because it may be the leader when they return.
      if (surplus > 0 && (isAtLimit || !hasAbsentMember(member))) {
        member.consensus().compact(surplus, isAtLimit ? member.members() : List.of());
      }
      replica.releaseLog(holdsTooMany ? Long.MAX_VALUE : isAtLimit ? surplus : 0);
    }
    limitEntries(members);
    if (diskSpace.canCompact()) {
      return log.compact() ? Duration.ZERO : IDLE;
    }
    log.dropObsolete();
    return IDLE;
  }

  private long currentTargetBytes() {
    return diskSpace.isScarce() ? targetBytes / SHRINK_IF_SCARCE : targetBytes;
  }

  /**
   * Returns the size at which the log stops growing for other replicas. On a small disk, that is
   * when it has taken as much space as it leaves, long before the node would reject writes.
   */
  private long limitBytes() {
    long spareBytes = diskSpace.use().spareBytes(Priority.BACKGROUND);
    long target = currentTargetBytes();
    return Math.max(target, Math.min(MAX_GROWTH * target, spareBytes));
  }

  /** Halves the logs that exceed an even share, while all of them have too many entries. */
  private void limitEntries(List<GroupMember> members) {
    long max = memory.logEntryBytes() / ENTRY_BYTES;
    if (members.stream().mapToLong(member -> log.retainedEntries(member.id())).sum() <= max) {
      return;
    }
    long kept = Math.max(MIN_ENTRIES, max / members.size() / 2);
    for (GroupMember member : members) {
      if (log.retainedEntries(member.id()) > 2 * kept) {
        member.consensus().compact(log.lastIndex(member.id()) - kept, member.members());
      }
    }
  }

  /** Returns whether the entries that only transfers and engines need take too much memory. */
  private boolean holdsTooManyEntries(List<GroupMember> members) {
    long held = members.stream().mapToLong(member -> log.heldEntries(member.id())).sum();
    return held * HELD_ENTRY_BYTES > memory.logEntryBytes();
  }

  private boolean hasAbsentMember(GroupMember own) {
    return own.members().stream().anyMatch(other -> isAbsent(other, own.id()));
  }

  private boolean isAbsent(NodeId other, long group) {
    ReplicaHealth health = peers.of(other.name(), group);
    return !nodes.isLive(other.node().text())
        || health == ReplicaHealth.STALLED
        || health == ReplicaHealth.FULL;
  }
}
