package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.consensus.cluster.hosting.EventualRing;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Who leads which group, as far as this node knows: from its own membership where it has one, else
 * from what the others say of themselves. Thread-safe.
 */
public final class GroupLeaders {
  private final PeerNodes neighbours;
  private final LongFunction<@Nullable GroupMember> members;
  private final EventualRing ring;

  public GroupLeaders(
      PeerNodes neighbours, LongFunction<@Nullable GroupMember> members, EventualRing ring) {
    this.neighbours = neighbours;
    this.members = members;
    this.ring = ring;
  }

  /** Returns the name of the node that leads a group, or null if none is known. */
  public @Nullable String of(long group) {
    if (ring.isEventual(group)) {
      return ring.primary(group);
    }
    GroupMember own = members.apply(group);
    NodeId leader = own == null ? null : own.leader();
    if (leader != null) {
      return leader.name();
    }
    String found = null;
    // A member that does not hear its leader knows better than what that said of itself before.
    int latest = own == null ? 0 : own.term() + 1;
    for (NodeHeartbeat greeting : neighbours.present().values()) {
      int term = greeting.leads().getOrDefault(group, -1);
      if (term >= latest) {
        latest = term;
        found = greeting.node();
      }
    }
    // Behind a broken link a member cannot hear its leader, so its silence proves nothing.
    int least = found == null && own != null ? own.term() : latest;
    for (NodeHeartbeat greeting : neighbours.detoured().values()) {
      int term = greeting.leads().getOrDefault(group, -1);
      if (term >= least) {
        least = term;
        found = greeting.node();
      }
    }
    return found;
  }

  /**
   * Returns whether a node is reached only through a third one, so that its log entries do not
   * arrive.
   */
  boolean isDetoured(@Nullable String node) {
    return node != null && neighbours.via(node) != null;
  }
}
