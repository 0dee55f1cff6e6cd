package dev.quoin.kv.consensus.group;

import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.List;

/**
 * Identifies a replica.
 *
 * @param number the group number
 * @param pool the name of the group's pool
 * @param self this node, with its incarnation
 * @param originalMembers the group's initial members, which are the same on every replica and
 *     exclude this node if it joins later
 */
public record GroupSpec(long number, String pool, NodeId self, List<NodeId> originalMembers) {
  /** Copies the member list. */
  public GroupSpec {
    originalMembers = List.copyOf(originalMembers);
  }
}
