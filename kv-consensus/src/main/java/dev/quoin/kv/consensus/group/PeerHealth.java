package dev.quoin.kv.consensus.group;

import dev.quoin.kv.spi.internal.ReplicaHealth;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The health of the replicas on the other live nodes, from their heartbeats. Thread-safe. */
public final class PeerHealth {
  private volatile Map<String, Map<Long, ReplicaHealth>> nodes = Map.of();

  /** Sets, for each live node, its replicas that are not healthy, by group. */
  public void update(Map<String, Map<Long, ReplicaHealth>> live) {
    nodes = Map.copyOf(live);
  }

  /** Returns the health of a node's replica, or null if the node is not live. */
  public @Nullable ReplicaHealth of(String node, long group) {
    Map<Long, ReplicaHealth> replicas = nodes.get(node);
    return replicas == null ? null : replicas.getOrDefault(group, ReplicaHealth.HEALTHY);
  }
}
