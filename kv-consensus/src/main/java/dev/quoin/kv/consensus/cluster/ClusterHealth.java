package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.placement.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What is wrong with a cluster, as one node sees it.
 *
 * @param unreachable the members that this node does not hear, by name
 * @param degraded the groups that lack a replica or have one on such a node
 * @param withoutMajority those of them that can neither serve nor be repaired
 * @param rejectedPeers how many nodes this one cannot complete a handshake with
 */
public record ClusterHealth(
    List<String> unreachable, List<Long> degraded, List<Long> withoutMajority, int rejectedPeers) {
  /** Nothing is wrong. */
  public static final ClusterHealth WELL = new ClusterHealth(List.of(), List.of(), List.of(), 0);

  /** Judges by the ids of the nodes that are present, this one included. */
  public static ClusterHealth of(CatalogState state, Set<String> present, int rejectedPeers) {
    List<CatalogState.Node> members =
        state.nodes().values().stream().filter(CatalogState.Node::isMember).toList();
    int copies = Math.min(Placement.COPIES, state.usable().size());
    List<Long> degraded = new ArrayList<>();
    List<Long> withoutMajority = new ArrayList<>();
    for (CatalogState.Group group : state.groups().values()) {
      long there = group.replicas().stream().filter(present::contains).count();
      if (there < copies) {
        degraded.add(group.number());
      }
      if (there <= group.replicas().size() / 2) {
        withoutMajority.add(group.number());
      }
    }
    return new ClusterHealth(
        members.stream()
            .filter(node -> !present.contains(node.id()))
            .map(CatalogState.Node::name)
            .toList(),
        degraded,
        withoutMajority,
        rejectedPeers);
  }
}
