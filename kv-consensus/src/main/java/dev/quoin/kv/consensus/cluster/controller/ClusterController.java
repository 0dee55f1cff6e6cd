package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.hosting.CatalogReplica;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.CatalogBootstrap;
import dev.quoin.kv.consensus.cluster.membership.FoundingRecord;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.routing.CatalogClient;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the cluster-wide tasks that belong to the leader of the catalog or of a group. It persists
 * nothing: each step is derived from the catalog, so a new leader continues where the old one
 * stopped. Not thread-safe.
 */
public final class ClusterController {
  /** How many heartbeats the cluster must be stable for before leadership is rebalanced. */
  private static final int STABLE_HEARTBEATS = 30;

  /** How long the bootstrap waits for a founder's first heartbeat. */
  private static final Duration FOUNDER_TIMEOUT = Duration.ofSeconds(5);

  private final NodeDirectory directory;
  private final ClusterOptions options;
  private final String engine;
  private final Replication replication;
  private final PeerNodes peerNodes;
  private final MoveExecutor moves;
  private final LeaderBalancer balancer;
  private final KeyspacePurger purger;
  private final Clock clock;
  private long ledSinceNanos;
  private CompletableFuture<?> bootstrap = CompletableFuture.completedFuture(null);

  public ClusterController(
      ClusterOptions options,
      ClusterParts parts,
      NodeDirectory directory,
      PeerNodes peerNodes,
      CatalogClient catalog,
      PeerCalls calls,
      Replication replication) {
    this.directory = directory;
    this.options = options;
    this.engine = parts.engine().name();
    this.replication = replication;
    this.peerNodes = peerNodes;
    this.clock = parts.platform().clock();
    this.ledSinceNanos = clock.nanos();
    NodeId self = directory.identity().id();
    this.moves = new MoveExecutor(clock, peerNodes, catalog, replication, self.text());
    Duration stablePeriod = options.heartbeat().multipliedBy(STABLE_HEARTBEATS);
    this.balancer = new LeaderBalancer(clock, stablePeriod, peerNodes, calls, replication, self);
    this.purger = new KeyspacePurger(clock, replication.groups());
  }

  public void tick(CatalogState state) {
    if (state.isBootstrapped()) {
      moves.tick(state);
      balancer.tick(state);
      purger.tick(state);
      return;
    }
    CatalogReplica catalog = replication.catalog();
    FoundingRecord founding = directory.identity().founding();
    if (catalog == null || founding == null || !catalog.member().leads()) {
      ledSinceNanos = clock.nanos();
    } else if (bootstrap.isDone() && (allFoundersSeen(founding) || isWaitOver())) {
      bootstrap =
          catalog
              .propose(
                  CatalogBootstrap.command(founding, options, engine, peerNodes.lastHeartbeats()))
              .handle((result, failure) -> result);
    }
  }

  /** Returns whether every founder has sent a heartbeat, and with it its feature level. */
  private boolean allFoundersSeen(FoundingRecord founding) {
    Set<String> silent = new TreeSet<>(founding.disks().keySet());
    silent.remove(directory.identity().node());
    silent.removeAll(peerNodes.lastHeartbeats().keySet());
    return silent.isEmpty();
  }

  private boolean isWaitOver() {
    return clock.nanos() - ledSinceNanos > FOUNDER_TIMEOUT.toNanos();
  }
}
