package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.eventual.PeerDirectory;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.group.PeerHealth;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.replica.ReplicaMemory;
import dev.quoin.kv.consensus.space.DiskSpace;
import dev.quoin.kv.consensus.space.Priority;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.ReplicaHealth;
import java.time.Duration;
import java.util.List;

/**
 * Keeps a node's shared log near its target size, and its number of entries within the heap. Not
 * thread-safe.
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

  /** The log may grow to this multiple of its target size while a member is absent. */
  private static final int GROWTH_FOR_ABSENT = 4;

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
    log.setTargetBytes(diskSpace.isScarce() ? targetBytes / SHRINK_IF_SCARCE : targetBytes);
    List<GroupMember> members = groups.all().stream().map(GroupReplica::member).toList();
    members.forEach(this::truncate);
    limitEntries(members);
    limitHeldEntries(members);
    if (diskSpace.canCompact()) {
      return log.compact() ? Duration.ZERO : IDLE;
    }
    log.dropObsolete();
    return IDLE;
  }

  /**
   * Truncates a group's log. Followers also keep entries for an absent member, because they may be
   * the leader when it returns, unless disk space is scarce.
   */
  private void truncate(GroupMember member) {
    long surplus = log.releasableIndex(member.id());
    List<NodeId> absent = absent(member);
    boolean mayGrow = !diskSpace.isScarce() && log.bytes() <= GROWTH_FOR_ABSENT * targetBytes;
    if (surplus > 0 && (absent.isEmpty() || !mayGrow)) {
      member.consensus().compact(surplus, absent);
    }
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
        member.consensus().compact(log.lastIndex(member.id()) - kept, absent(member));
      }
    }
  }

  /** Transfers and parked replicas keep entries for as long as the disk and the index have room. */
  private void limitHeldEntries(List<GroupMember> members) {
    long held = members.stream().mapToLong(member -> log.heldEntries(member.id())).sum();
    boolean isShort =
        diskSpace.isScarce()
            || !diskSpace.use().allows(Priority.BACKGROUND)
            || held * HELD_ENTRY_BYTES > memory.logEntryBytes();
    groups.all().forEach(replica -> replica.releaseLog(isShort));
  }

  private List<NodeId> absent(GroupMember member) {
    return member.members().stream().filter(id -> isAbsent(id, member)).toList();
  }

  /** A stalled member would otherwise make the log grow without limit. */
  private boolean isAbsent(NodeId other, GroupMember own) {
    return !nodes.isLive(other.node().text())
        || peers.of(other.name(), own.id()) == ReplicaHealth.STALLED;
  }
}
