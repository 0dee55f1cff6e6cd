package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Decides whether the data of a Raft replica may go, after a move, a split or a recovery, or to
 * make room for a rebuild. The rule is that its successors serve: every group that now holds its
 * keys has a healthy majority without it. Thread-safe.
 *
 * <p>A verified copy that replaces an engine is its own successor, and needs no permission.
 * Whatever the reason for its removal, {@code ReplicaDirectory} keeps an engine that is disputed.
 */
public record Disposal(NodeId self, Supplier<CatalogState> catalog, PeerHealth peers) {
  /** Returns whether a member may give up its data and wait for a copy. */
  boolean mayDiscard(long group) {
    CatalogState.Group known = catalog.get().groups().get(group);
    return known != null && healthy(known, 0, own -> false) > known.replicas().size() / 2;
  }

  /**
   * Returns whether this node may delete a replica whose membership has ended. If the node is to
   * join the same group again, which needs the directory, one healthy replica is enough.
   *
   * @param isHealthyHere accepts the groups whose replica on this node is healthy
   */
  public boolean mayDelete(long group, LongPredicate isHealthyHere) {
    CatalogState state = catalog.get();
    boolean isInTheWay = state.member(group, self.text()) != null;

    for (CatalogState.Group successor : state.serving()) {
      if (state.lineage().descendsFrom(successor.number(), group)) {
        // A recovered group begins with one replica, whose damage may not be known yet.
        int wanted =
            Math.max(
                successor.replicas().size(),
                Math.min(state.copies(successor.pool()), state.usable().size()));
        if (healthy(successor, state.epoch(), isHealthyHere) <= (isInTheWay ? 0 : wanted / 2)) {
          return false;
        }
      }
    }
    return true;
  }

  private long healthy(CatalogState.Group group, long minEpoch, LongPredicate isHealthyHere) {
    return group.replicas().stream()
        .map(NodeId::new)
        .filter(node ->
            node.equals(self)
                ? isHealthyHere.test(group.number())
                : peers.of(node, group.number(), minEpoch) == ReplicaHealth.HEALTHY)
        .count();
  }
}
