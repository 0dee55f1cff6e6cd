package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.hosting.CatalogReplica;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.Bootstrapping;
import dev.quoin.kv.consensus.cluster.membership.Founding;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.routing.CatalogAccess;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * What a member does for the whole cluster when it falls to it, as it leads the catalog or a group.
 * Nothing of it is remembered: what comes next is told by the catalog, so that anybody goes on
 * where another one has ended. For one thread at a time.
 */
public final class ClusterController {
  /** For how many heartbeats everything must have been as it is before leaders are exchanged. */
  private static final int CALM_HEARTBEATS = 30;

  private final NodeDirectory directory;

  /** So long a founder that has said nothing yet is waited for. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClusterOptions options;
  private final String engine;
  private final Replication replication;
  private final PeerNodes neighbours;
  private final Moves moves;
  private final LeaderBalance balance;
  private final DroppedKeyspaces dropped;
  private final Clock clock;
  private long ledSinceNanos;
  private CompletableFuture<?> bootstrap = CompletableFuture.completedFuture(null);

  public ClusterController(
      ClusterOptions options,
      ClusterParts parts,
      NodeDirectory directory,
      PeerNodes neighbours,
      CatalogAccess catalog,
      PeerCalls calls,
      Replication replication) {
    this.directory = directory;
    this.options = options;
    this.engine = parts.engine().name();
    this.replication = replication;
    this.neighbours = neighbours;
    this.clock = parts.platform().clock();
    this.ledSinceNanos = clock.nanos();
    NodeId self = directory.identity().id();
    this.moves = new Moves(clock, neighbours, catalog, replication, self.text());
    Duration calm = options.heartbeat().multipliedBy(CALM_HEARTBEATS);
    this.balance = new LeaderBalance(clock, calm, neighbours, calls, replication, self);
    this.dropped = new DroppedKeyspaces(clock, replication.groups());
  }

  public void tick(CatalogState state) {
    if (state.isBootstrapped()) {
      moves.tick(state);
      balance.tick(state);
      dropped.tick(state);
      return;
    }
    CatalogReplica catalog = replication.catalog();
    Founding founding = directory.identity().founding();
    if (catalog == null || founding == null || !catalog.member().leads()) {
      ledSinceNanos = clock.nanos();
    } else if (bootstrap.isDone() && (hasHeardAll(founding) || isLate())) {
      bootstrap =
          catalog
              .propose(Bootstrapping.command(founding, options, engine, neighbours.heard()))
              .handle((result, failure) -> result);
    }
  }

  /** What all founders understand is what the cluster begins with. */
  private boolean hasHeardAll(Founding founding) {
    Set<String> silent = new TreeSet<>(founding.disks().keySet());
    silent.remove(directory.identity().node());
    silent.removeAll(neighbours.heard().keySet());
    return silent.isEmpty();
  }

  private boolean isLate() {
    return clock.nanos() - ledSinceNanos > TIMEOUT.toNanos();
  }
}
