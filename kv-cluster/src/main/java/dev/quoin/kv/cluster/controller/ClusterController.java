package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.hosting.CatalogReplica;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogBootstrap;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.FoundingRecord;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.CatalogClient;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cluster-wide tasks that belong to the leader of the catalog or of a group. It persists
 * nothing: each step is derived from the catalog, so a new leader continues where the old one
 * stopped. {@link #tick} must not be called concurrently; the other methods are thread-safe.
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
  private final MoveSpace moveSpace;
  private final LeaderBalancer balancer;
  private final KeyspacePurger purger;
  private final CapacityKeeper capacities;
  private final LostNodes lost;
  private final UsageReports usage;
  private final SplitPlanner planner;
  private final SplitExecutor splits;
  private final QuotaKeeper quotas;
  private final Clock clock;
  private long ledSinceNanos;

  /** The last bootstrap, or raise of the feature level, that this node has proposed. */
  private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

  public ClusterController(
      ClusterOptions options,
      ClusterParts parts,
      NodeDirectory directory,
      PeerNodes peerNodes,
      CatalogClient catalog,
      PeerCalls calls,
      Replication replication,
      CatalogView view,
      LongFunction<Shard> shards) {
    this.directory = directory;
    this.options = options;
    this.engine = parts.engine().name();
    this.replication = replication;
    this.peerNodes = peerNodes;
    this.clock = parts.platform().clock();
    this.ledSinceNanos = clock.nanos();
    NodeId self = directory.identity().id();
    this.usage = new UsageReports(options.node(), parts.platform(), calls, replication);
    this.moveSpace = new MoveSpace(clock, usage, replication.admission());
    this.moves = new MoveExecutor(clock, peerNodes, catalog, replication, moveSpace, self.text());
    Duration stablePeriod = options.heartbeat().multipliedBy(STABLE_HEARTBEATS);
    this.balancer = new LeaderBalancer(clock, stablePeriod, peerNodes, calls, replication, self);
    this.purger = new KeyspacePurger(clock, replication.groups());
    Remote remote = new Remote(parts.platform(), view, catalog, shards);
    this.capacities = new CapacityKeeper(remote, replication.groups());
    this.lost =
        new LostNodes(clock, options.layout().repairDelay(), options.node(), peerNodes, catalog);
    this.planner = new SplitPlanner(remote, usage, replication.comparisons());
    this.splits =
        new SplitExecutor(remote, options.layout().parentRetention(), replication.admission());
    this.quotas = new QuotaKeeper(remote, usage);
  }

  public void tick(CatalogState state) {
    if (state.isBootstrapped()) {
      moves.tick(state);
      balancer.tick(state);
      purger.tick(state);
      capacities.tick(state);
      CatalogReplica own = replication.catalog();
      boolean leads = own != null && own.member().leads();
      if (own != null && leads && proposal.isDone() && mayRaise(state)) {
        proposal = own.propose(new CatalogCommand.RaiseFeatureLevel(Feature.MIN_LEVEL).encode());
      }
      lost.tick(state, leads);
      splits.tick(state, leads);
      quotas.tick(state, leads);
      return;
    }
    CatalogReplica catalog = replication.catalog();
    FoundingRecord founding = directory.identity().founding();
    if (catalog == null || founding == null || !catalog.member().leads()) {
      ledSinceNanos = clock.nanos();
    } else if (proposal.isDone() && (allFoundersSeen(founding) || isWaitOver())) {
      proposal =
          catalog
              .propose(
                  CatalogBootstrap.command(founding, options, engine, peerNodes.lastHeartbeats()))
              .handle((result, failure) -> result);
    }
  }

  /** Returns whether a cluster of an earlier release has had all its nodes upgraded. */
  private static boolean mayRaise(CatalogState state) {
    return state.featureLevel() < Feature.MIN_LEVEL
        && state.nodes().values().stream()
            .filter(node -> node.state() != CatalogState.NodeState.REMOVED)
            .allMatch(node -> node.featureLevel() >= Feature.MIN_LEVEL);
  }

  /** Implements {@link Cluster#split}. */
  public CompletableFuture<?> split(String pool, long shards, long deadlineNanos) {
    return planner.start(pool, shards, deadlineNanos);
  }

  /** Counts a write to a keyspace that has a quota. */
  public void admit(int keyspace, long bytes) {
    usage.admit(keyspace, bytes);
  }

  /** Implements {@link Cluster#splits}. */
  public Map<String, String> splits(CatalogState state) {
    Map<String, String> byPool = new TreeMap<>();
    for (Split split : state.lineage().splits()) {
      String progress = splits.describe(split);
      if (progress != null) {
        byPool.put(split.pool(), progress);
      }
    }
    return byPool;
  }

  /** Returns why a move is waiting for memory or disk space, or null if none is. */
  public @Nullable String moveWarning() {
    return moveSpace.warning();
  }

  /** Implements {@link Cluster#evictions}. */
  public List<EvictionLog.Summary> evictions() {
    return capacities.summaries();
  }

  /** Implements {@link Cluster#keyspaceBytes}. */
  public Map<Integer, Long> keyspaceBytes() {
    return quotas.sizes();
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
