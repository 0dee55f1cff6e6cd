package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.eventual.PeerDirectory;
import dev.quoin.kv.consensus.group.DiskRoom;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.time.Duration;
import java.util.List;

/** Keeps the shared log of a node to its size. For one thread at a time. */
record LogUpkeep(
    SharedLog log, long targetBytes, DiskRoom room, HostedGroups groups, PeerDirectory nodes) {
  private static final Duration IDLE = Duration.ofMillis(500);

  /** To how many times its target the log may grow for the sake of an absent member. */
  private static final int GROWTH_FOR_ABSENT = 4;

  /** Does a step, and returns when the next one is due. Blocks. */
  Duration step() {
    room.look();
    groups.all().forEach(replica -> cut(replica.member()));
    if (room.mayCarry()) {
      return log.carryForward() ? Duration.ZERO : IDLE;
    }
    log.dropVoid();
    return IDLE;
  }

  /** A follower keeps entries for an absent member too, as it may lead when that returns. */
  private void cut(GroupMember member) {
    long surplus = log.surplus(member.group().id());
    List<NodeId> absent =
        member.members().stream().filter(id -> !nodes.isThere(id.node().text())).toList();
    if (surplus > 0 && (absent.isEmpty() || log.bytes() > GROWTH_FOR_ABSENT * targetBytes)) {
      member.group().cutUpTo(surplus, absent);
    }
  }
}
