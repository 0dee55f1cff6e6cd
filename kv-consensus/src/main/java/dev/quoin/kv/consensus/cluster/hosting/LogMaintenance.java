package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.eventual.PeerDirectory;
import dev.quoin.kv.consensus.group.DiskSpace;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.time.Duration;
import java.util.List;

/** Keeps a node's shared log near its target size. Not thread-safe. */
record LogMaintenance(
    SharedLog log, long targetBytes, DiskSpace room, HostedGroups groups, PeerDirectory nodes) {
  private static final Duration IDLE = Duration.ofMillis(500);

  /** The log may grow to this multiple of its target size while a member is absent. */
  private static final int GROWTH_FOR_ABSENT = 4;

  /** Runs one step and returns the delay until the next. Blocks. */
  Duration step() {
    room.refresh();
    groups.all().forEach(replica -> truncate(replica.member()));
    if (room.canCompact()) {
      return log.compact() ? Duration.ZERO : IDLE;
    }
    log.dropObsolete();
    return IDLE;
  }

  /**
   * Truncates a group's log. Followers also keep entries for an absent member, because they may be
   * the leader when it returns.
   */
  private void truncate(GroupMember member) {
    long surplus = log.releasableIndex(member.group().id());
    List<NodeId> absent =
        member.members().stream().filter(id -> !nodes.isLive(id.node().text())).toList();
    if (surplus > 0 && (absent.isEmpty() || log.bytes() > GROWTH_FOR_ABSENT * targetBytes)) {
      member.group().compactUpTo(surplus, absent);
    }
  }
}
