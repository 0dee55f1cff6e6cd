package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The health of the replicas on the other live nodes, from their heartbeats. Thread-safe. */
public final class PeerHealth {
  /**
   * What a live node reports.
   *
   * @param id the node's id, including its incarnation
   * @param epoch the epoch of its catalog
   * @param health its replicas that are not healthy, by group
   */
  public record Report(NodeId id, long epoch, Map<Long, ReplicaHealth> health) {
    ReplicaHealth of(long group) {
      return health.getOrDefault(group, ReplicaHealth.HEALTHY);
    }

    /** A replica that has discarded its old copy reports itself as damaged. */
    boolean isCatchingUp() {
      return !health.containsValue(ReplicaHealth.FULL)
          && (health.containsValue(ReplicaHealth.CATCHING_UP)
              || health.containsValue(ReplicaHealth.DAMAGED));
    }
  }

  private volatile Map<String, Report> nodes = Map.of();

  private volatile Set<String> returned = Set.of();

  /** Sets the reports of the live nodes, by name. Calls must not overlap. */
  public void update(Map<String, Report> live) {
    nodes = Map.copyOf(live);
    if (!returned.equals(live.keySet())) {
      returned =
          live.keySet().stream()
              .filter(node ->
                  returned.contains(node) || !Objects.requireNonNull(live.get(node)).isCatchingUp())
              .collect(Collectors.toUnmodifiableSet());
    }
  }

  /** Returns whether a node is live, and has caught up or run full since it was last absent. */
  boolean hasReturned(String node) {
    return returned.contains(node);
  }

  /** Returns the health of a node's replica, or null if the node is not live. */
  public @Nullable ReplicaHealth of(String node, long group) {
    Report report = nodes.get(node);
    return report == null ? null : report.of(group);
  }

  /**
   * Returns the health of a member, or null if its node is not live, has restarted with another
   * disk, or has a catalog before {@code minEpoch} and so may not know that it has the replica.
   */
  @Nullable ReplicaHealth of(NodeId member, long group, long minEpoch) {
    Report report = nodes.get(member.name());
    return report != null && report.id.equals(member.node()) && report.epoch >= minEpoch
        ? report.of(group)
        : null;
  }
}
