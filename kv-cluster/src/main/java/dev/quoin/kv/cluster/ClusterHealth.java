package dev.quoin.kv.cluster;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.internal.Internal;
import java.util.ArrayList;
import java.util.List;

/**
 * The health of a cluster, as seen from one node.
 *
 * @param unreachable the names of the members that do not respond to this node's heartbeats
 * @param degraded the groups with too few replicas on reachable nodes
 * @param withoutMajority the groups without a reachable majority, which can neither serve requests
 *     nor be repaired
 * @param rejectedPeers the number of nodes with which the handshake fails, or whose name, directory
 *     or list of founders is in conflict
 */
@Internal
public record ClusterHealth(
    List<String> unreachable, List<Long> degraded, List<Long> withoutMajority, int rejectedPeers) {
  /** A fully healthy cluster. */
  public static final ClusterHealth HEALTHY = new ClusterHealth(List.of(), List.of(), List.of(), 0);

  /** Computes the health of the groups in a catalog. */
  public static ClusterHealth of(CatalogState state, Redundancy redundancy, int rejectedPeers) {
    List<CatalogState.Node> members =
        state.nodes().values().stream().filter(CatalogState.Node::isMember).toList();
    long up = members.stream().filter(node -> node.state() == CatalogState.NodeState.UP).count();
    List<Long> degraded = new ArrayList<>();
    for (CatalogState.Group group : state.groups().values()) {
      long reachable = group.replicas().stream().filter(redundancy::isPresent).count();
      if (state.isServing(group.number()) && reachable < Math.min(state.copies(group.pool()), up)) {
        degraded.add(group.number());
      }
    }
    return new ClusterHealth(
        members.stream()
            .filter(node -> !redundancy.isPresent(node.id()))
            .map(CatalogState.Node::name)
            .toList(),
        degraded,
        redundancy.withoutMajority(),
        rejectedPeers);
  }
}
