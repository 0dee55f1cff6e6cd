package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Redundancy;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a cluster node is ready for clients. Thread-safe.
 *
 * <p>A starting node becomes ready once its groups {@linkplain Redundancy#startObstacles can count
 * on it}, so that stopping the next node leaves no group without its majority. It then stays ready
 * as long as any Raft replica has a leader and is not stalled: one group that loses its majority
 * must not take the node's other groups out of service.
 */
final class ClusterReadiness {
  /**
   * A founder reports ready after this long even if the cluster has not formed, because an
   * orchestrator may start the next founder only once the previous one is ready.
   */
  private static final Duration FOUNDING_GRACE = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final boolean isFounder;
  private final Clock clock;
  private final long startedNanos;
  private volatile boolean hasBeenReady;

  ClusterReadiness(Cluster cluster, boolean isFounder, Clock clock) {
    this.cluster = cluster;
    this.isFounder = isFounder;
    this.clock = clock;
    this.startedNanos = clock.nanos();
  }

  boolean isReady() {
    return obstacle() == null;
  }

  /** Returns why the node is not ready, or null if it is. */
  @Nullable String obstacle() {
    if (cluster.failure().isDone()) {
      return "it has failed";
    } else if (cluster.isDirectoryInDoubt()) {
      return "its directory may belong to another cluster";
    }
    CatalogState catalog = cluster.catalog();
    if (!catalog.isBootstrapped()) {
      boolean awaitsNextFounder =
          isFounder
              && !cluster.knowsFormedCluster()
              && cluster.health().rejectedPeers() == 0
              && clock.nanos() - startedNanos >= FOUNDING_GRACE.toNanos();
      return awaitsNextFounder ? null : "it has not joined a cluster yet";
    }
    CatalogState.Node self = catalog.nodes().get(cluster.node());
    if (self == null) {
      return "the cluster has not registered it yet";
    } else if (self.state() == CatalogState.NodeState.JOINING) {
      return "it waits for 'kv node add " + self.name() + "'";
    } else if (self.state() == CatalogState.NodeState.REMOVED) {
      return "it was removed from the cluster";
    }
    List<String> awaited = startObstacles();
    if (!awaited.isEmpty()) {
      return String.join("; ", awaited);
    } else if (!servesAnyGroup(catalog, self)) {
      return "each of its groups lacks a leader or is stalled";
    }
    hasBeenReady = true;
    return null;
  }

  /** Returns what a starting node waits for, or nothing once it has been ready. */
  List<String> startObstacles() {
    return hasBeenReady ? List.of() : cluster.redundancy().startObstacles(cluster.node());
  }

  /**
   * Eventual shards do not count, because even a node that is cut off coordinates its own. A node
   * without Raft replicas only forwards, and so depends on all groups alike.
   */
  private boolean servesAnyGroup(CatalogState catalog, CatalogState.Node self) {
    List<ShardMap.Shard> all =
        cluster.shardMap().pools().values().stream()
            .flatMap(pool -> pool.shards().stream())
            .filter(shard -> !catalog.isEventual(shard.group()))
            .toList();
    List<ShardMap.Shard> own =
        all.stream().filter(shard -> catalog.member(shard.group(), self.id()) != null).toList();
    Map<Long, ReplicaHealth> health = cluster.replicaHealth();
    return (own.isEmpty() ? all : own)
        .stream()
            .anyMatch(shard ->
                shard.leader() != null && health.get(shard.group()) != ReplicaHealth.STALLED);
  }
}
