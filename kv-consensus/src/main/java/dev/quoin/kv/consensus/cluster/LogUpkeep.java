package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.consensus.eventual.Neighbourhood;
import dev.quoin.kv.consensus.group.DiskRoom;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import java.time.Duration;

/** Keeps the shared log of a node to its size. For one thread at a time. */
record LogUpkeep(SharedLog log, DiskRoom room, HostedGroups groups, Neighbourhood nodes) {
  private static final Duration IDLE = Duration.ofMillis(500);

  /** Does a step, and returns when the next one is due. Blocks. */
  Duration step() {
    room.look();
    for (GroupReplica replica : groups.all()) {
      RaftGroup group = replica.member().group();
      long surplus = log.surplus(group.id());
      if (surplus > 0 && areAllThere(replica)) {
        group.cutUpTo(surplus);
      }
    }
    if (room.mayCarry()) {
      return log.carryForward() ? Duration.ZERO : IDLE;
    }
    log.dropVoid();
    return IDLE;
  }

  /** A follower keeps entries for an absent member too, as it may lead when that returns. */
  private boolean areAllThere(GroupReplica replica) {
    return replica.member().members().stream().allMatch(id -> nodes.isThere(id.node().text()));
  }
}
