package dev.quoin.kv.server;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;

/**
 * Whether a node of a cluster is of use to clients. One that has started is once all its replicas
 * take part under a leader, so that a rolling restart leaves no group without its majority. From
 * then on it is as long as any of them has a leader: a group that has lost its majority must not
 * take the others on the same nodes with it. Thread-safe.
 */
final class ClusterReadiness {
  /** Founders that are started one after the other are started only while the first are ready. */
  private static final Duration FOUNDING_ALONE = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final boolean founds;
  private final Clock clock;
  private final long startedNanos;
  private volatile boolean hasBeenReady;

  /**
   * Makes that of a node that has just started.
   *
   * @param founds whether it founds the cluster if there is none
   */
  ClusterReadiness(Cluster cluster, boolean founds, Clock clock) {
    this.cluster = cluster;
    this.founds = founds;
    this.clock = clock;
    this.startedNanos = clock.nanos();
  }

  boolean isReady() {
    if (cluster.failure().isDone()) {
      return false;
    }
    CatalogState catalog = cluster.catalog();
    if (!catalog.isBootstrapped()) {
      return founds
          && cluster.health().rejectedPeers() == 0
          && clock.nanos() - startedNanos >= FOUNDING_ALONE.toNanos();
    }
    CatalogState.Node own = catalog.nodes().get(cluster.node());
    if (own == null
        || own.state() == CatalogState.NodeState.JOINING
        || own.state() == CatalogState.NodeState.REMOVED) {
      return false;
    }
    List<ReplicaStatus> replicas = cluster.replicas();
    if (hasBeenReady) {
      return replicas.isEmpty() || replicas.stream().anyMatch(replica -> replica.leader() != null);
    }
    hasBeenReady = replicas.size() >= expected() && replicas.stream().allMatch(this::takesPart);
    return hasBeenReady;
  }

  /** Replicas are opened in the background. */
  private long expected() {
    return cluster.shardMap().pools().values().stream()
        .flatMap(pool -> pool.shards().stream())
        .filter(shard -> shard.replicas().contains(cluster.node()))
        .count();
  }

  private boolean takesPart(ReplicaStatus replica) {
    return replica.leader() != null
        && replica.role() != ReplicaStatus.Role.LEARNER
        && !replica.catchingUp();
  }
}
