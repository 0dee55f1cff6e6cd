package dev.quoin.kv.spi.consensus;

import java.util.List;

/**
 * Describes this node's member of a group.
 *
 * @param id the group's number, which is never reused in a cluster
 * @param self this member
 * @param initialMembers the voters with which the group began, which are the same on every member.
 *     A member that joins later is not among them, and waits for a leader to add it
 * @param snapshotEvery the approximate number of entries after which the member must take a
 *     snapshot by itself
 */
public record GroupConfig(long id, NodeId self, List<NodeId> initialMembers, int snapshotEvery) {
  /** Copies the members. */
  public GroupConfig {
    initialMembers = List.copyOf(initialMembers);
  }
}
