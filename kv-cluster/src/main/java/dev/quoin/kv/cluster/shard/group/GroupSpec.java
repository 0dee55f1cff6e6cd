package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.spi.consensus.NodeId;
import java.util.List;

/**
 * Identifies this node's replica of group {@code number}.
 *
 * @param self this node, with its incarnation
 * @param originalMembers the group's initial members, which are the same on every replica and
 *     exclude this node if it joins later
 */
public record GroupSpec(long number, String pool, NodeId self, List<NodeId> originalMembers) {
  public GroupSpec {
    originalMembers = List.copyOf(originalMembers);
  }
}
