package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader of a group, from the local replica if there is one and otherwise from the
 * heartbeats of other nodes. Thread-safe.
 */
public final class GroupLeaders {
  private final PeerNodes peerNodes;
  private final LongFunction<@Nullable GroupMember> members;
  private final EventualRing ring;

  public GroupLeaders(
      PeerNodes peerNodes, LongFunction<@Nullable GroupMember> members, EventualRing ring) {
    this.peerNodes = peerNodes;
    this.members = members;
    this.ring = ring;
  }

  /** Returns the name of the node that leads a group, or null if none is known. */
  public @Nullable String of(long group) {
    if (ring.isEventual(group)) {
      return ring.primary(group);
    }
    GroupMember local = members.apply(group);
    NodeId leader = local == null ? null : local.leader();
    if (leader != null) {
      return leader.name();
    }
    String found = null;
    // A local replica without a leader overrides heartbeats from its own or an earlier term.
    int latest = local == null ? 0 : local.term() + 1;
    for (NodeHeartbeat heartbeat : peerNodes.live().values()) {
      int term = heartbeat.leads().getOrDefault(group, -1);
      if (term >= latest) {
        latest = term;
        found = heartbeat.node();
      }
    }
    // Raft messages are not relayed, so a relayed peer may still lead the local replica's term.
    int minTerm = found == null && local != null ? local.term() : latest;
    for (NodeHeartbeat heartbeat : peerNodes.relayed().values()) {
      int term = heartbeat.leads().getOrDefault(group, -1);
      if (term >= minTerm) {
        minTerm = term;
        found = heartbeat.node();
      }
    }
    return found;
  }

  /** Returns whether a node is reached only through a relay, which carries no Raft messages. */
  boolean isRelayed(@Nullable String node) {
    return node != null && peerNodes.via(node) != null;
  }
}
