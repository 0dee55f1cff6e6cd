package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.eventual.PeerDirectory;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.group.PeerHealth;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.space.DiskSpace;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.ReplicaHealth;
import java.time.Duration;
import java.util.List;

/** Keeps a node's shared log near its target size. Not thread-safe. */
record LogMaintenance(
    SharedLog log,
    long targetBytes,
    DiskSpace diskSpace,
    HostedGroups groups,
    PeerDirectory nodes,
    PeerHealth peers) {
  private static final Duration IDLE = Duration.ofMillis(500);

  /** The log may grow to this multiple of its target size while a member is absent. */
  private static final int GROWTH_FOR_ABSENT = 4;

  /** Divides the target size on a nearly full disk, so that the log can cycle through two files. */
  private static final int SHRINK_IF_SCARCE = 8;

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    log.setTargetBytes(diskSpace.isScarce() ? targetBytes / SHRINK_IF_SCARCE : targetBytes);
    groups.all().forEach(replica -> truncate(replica.member()));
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
    List<NodeId> absent = member.members().stream().filter(id -> isAbsent(id, member)).toList();
    boolean mayGrow = !diskSpace.isScarce() && log.bytes() <= GROWTH_FOR_ABSENT * targetBytes;
    if (surplus > 0 && (absent.isEmpty() || !mayGrow)) {
      member.consensus().compact(surplus, absent);
    }
  }

  /** A stalled member would otherwise make the log grow without limit. */
  private boolean isAbsent(NodeId other, GroupMember own) {
    return !nodes.isLive(other.node().text())
        || peers.of(other.name(), own.id()) == ReplicaHealth.STALLED;
  }
}
