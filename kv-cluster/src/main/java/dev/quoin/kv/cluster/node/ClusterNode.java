package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterHealth;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.ClusterTime;
import dev.quoin.kv.cluster.ComparisonProgress;
import dev.quoin.kv.cluster.DamagedNodeException;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.Redundancy;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.EngineCheck;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogFile;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.NodeAddresses;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.recovery.ClusterExport;
import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.cluster.recovery.StoreImport;
import dev.quoin.kv.cluster.routing.ShardMapCache;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.cluster.shard.snapshot.CopyProgress;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running cluster node. {@link NodeLifecycle} joins the cluster and starts the node's services,
 * {@link PeriodicWork} runs its periodic work, {@link PeerNodes} tracks the other nodes, and {@link
 * CatalogView} holds the latest catalog.
 */
public final class ClusterNode implements Cluster {
  private static final Duration SPREAD_TIMEOUT = Duration.ofMillis(500);

  private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());

  private final ClusterOptions options;
  private final Platform platform;
  private final ClusterClock clock;
  private final Closers opened = new Closers();
  private final CompletableFuture<KvException> failure = new CompletableFuture<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final CatalogView view;
  private final Pace pace;
  private final PeerNodes peerNodes;
  private final NodeLifecycle lifecycle;
  private final ShardMapCache map;
  private final PeriodicWork periodicWork;
  private final NodeHealth health;
  private volatile @Nullable Throwable unreported;
  private volatile @Nullable Throwable diskFailure;

  /** Whether {@link #close} has begun. A fatal error then has nothing left to stop. */
  private volatile boolean isClosing;

  private volatile Supplier<Bytes> report = () -> Bytes.EMPTY;

  private ClusterNode(ClusterOptions options, ClusterParts given) {
    this.options = options;
    this.clock = new ClusterClock(options.node(), given.platform().clock(), options.maxClockSkew());
    ClusterParts parts = given.toBuilder().platform(given.platform().withClock(clock)).build();
    this.platform = parts.platform();
    this.view = new CatalogView(platform.clock());
    this.pace = new Pace(platform.clock());
    opened.add(parts.peers()::close);
    boolean complete = false;
    try {
      checkConsensus(parts.consensus(), options.node(), options.founders().keySet());
      EngineCheck.checkKeyLimit(options, parts);
      NodeDirectory directory =
          NodeDirectory.open(
              platform.files(), options.directory(), options.node(), platform.random());
      opened.add(directory::close);
      directory.checkComplete();
      directory.claim(parts.consensus().name());
      if (parts.checksEngineFirst()) {
        EngineCheck.beforeStart(parts, directory);
      }
      CatalogFile file = new CatalogFile(platform.files(), directory.catalog());
      view.learn(file.load());
      peerNodes =
          new PeerNodes(
              options.node(),
              platform,
              clock,
              at -> parts.peers().link(at, options.wireId(), options.node()),
              this::heartbeat);
      opened.add(peerNodes::close);
      ChannelRouter channels = new ChannelRouter();
      channels.connect(PeerNodes.CHANNEL, peerNodes.handler());
      NodeLifecycle.Context context =
          new NodeLifecycle.Context(
              directory,
              parts.consensus().name(),
              parts.engine().holdsLongKeys(),
              channels,
              peerNodes,
              clock,
              view,
              () -> report.get(),
              this::leadersChanged,
              pace::recordActivity,
              this::fail,
              this::shard);
      lifecycle = new NodeLifecycle(options, parts, context);
      map = new ShardMapCache(view, lifecycle.leads()::of);
      periodicWork =
          new PeriodicWork(options, platform, context, lifecycle, file, map, pace, failure::isDone);
      health = new NodeHealth(options.node(), this::heartbeat, view, peerNodes, clock);
      Listener listener =
          parts
              .peers()
              .listen(
                  ListenOptions.at(options.listen()).clusterId(options.wireId()),
                  new PeerCertificates(
                      channels,
                      options.founders(),
                      parts.currentFounders(),
                      view::state,
                      this::respondsAtKnownAddress));
      opened.add(listener::close);
      // Closed before the listener, so that a caller of a closed replica gets an error and tries
      // another node.
      opened.add(lifecycle::close);
      periodicWork.start(opened);
      complete = true;
    } finally {
      if (!complete) {
        opened.close();
      }
    }
  }

  /**
   * Starts a node. An existing node resumes from its directory; a new node either founds the
   * cluster with the other founders or joins it through them.
   *
   * <p>Returns as soon as the directory is open and the node is listening. Until the node has
   * joined a cluster, {@link Cluster#catalog} is empty, there are no shards, and the node logs what
   * it is waiting for.
   *
   * @throws KvException NOT_APPLIED, with IN_USE if the directory or the peer port is in use,
   *     INVALID_ARGUMENT if the directory belongs to another node, the list of founders is wrong,
   *     or {@link EngineCheck} refuses the engine, WRONG_ENGINE, FORMAT_TOO_NEW, DAMAGED, IO_ERROR,
   *     or UNSUPPORTED if the consensus cannot run
   */
  public static Cluster start(ClusterOptions options, ClusterParts parts) {
    try {
      return new ClusterNode(options, parts);
    } catch (KvException e) {
      throw DamagedNodeException.explain(e);
    }
  }

  /**
   * Creates the directory of a single-node cluster from the keyspaces and entries of an embedded
   * store. The store is not modified and must not be open elsewhere. Call {@link #start}
   * afterwards; other nodes then join as usual. Blocks.
   *
   * @param options the options for {@link #start}; the directory must be empty
   * @param store the directory of the store, which must use the engine in {@code parts}
   * @return the names of the keyspaces
   * @throws KvException NOT_APPLIED, as for {@link #start}; a failed attempt can be repeated
   */
  public static List<String> create(ClusterOptions options, ClusterParts parts, Path store) {
    return create(options, parts, store, new RouteChanges(Map.of()));
  }

  /** Like {@link #create(ClusterOptions, ClusterParts, Path)}, but changes route rules. */
  public static List<String> create(
      ClusterOptions options, ClusterParts parts, Path store, RouteChanges routes) {
    return StoreImport.run(options, parts, store, routes);
  }

  /** Reads the copy of the catalog in a node's directory, which may be in use or empty. */
  public static CatalogState savedCatalog(FileStore files, Path directory) {
    return new CatalogFile(files, directory.resolve(NodeDirectory.CATALOG)).load();
  }

  /** Throws UNSUPPORTED unless a node with these founders can run on a consensus. */
  public static void checkConsensus(ConsensusFactory consensus, String node, Set<String> founders) {
    Arguments.checkName("consensus name", consensus.name());
    consensus.check();
    if (!consensus.replicates() && !founders.equals(Set.of(node))) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "the consensus %s supports only a cluster of one node, but node %s has the founders %s; list only this node, or use microraft"
              .formatted(consensus.name(), node, founders));
    }
  }

  private boolean respondsAtKnownAddress(String node) {
    NodeHeartbeat last = peerNodes.live().get(node);
    CatalogState.Node known = view.state().nodes().get(node);
    return last != null
        && known != null
        && last.endpoint().equals(known.endpoints().get(NodeAddresses.PEER));
  }

  private NodeHeartbeat heartbeat() {
    return periodicWork.heartbeat();
  }

  private void leadersChanged() {
    map.leadersChanged();
    peerNodes.announce();
    pace.recordActivity();
  }

  private void fail(Throwable why) {
    // The rest may run out of memory, in which case failure() repeats it.
    unreported = why;
    recordIfOfDisk(why);
    KvException known = DamagedNodeException.explain(Failure.of(why));
    KvException fatal =
        new KvException(
            known.code(),
            Outcome.IN_DOUBT,
            "node " + options.node() + " has stopped after a fatal error: " + known.getMessage(),
            known);
    if (!isClosing && failure.complete(fatal)) {
      // The catalog's refusal of a removed or replaced node needs no stack trace.
      Throwable trace = known.code() == ErrorCode.CONDITION_FAILED ? null : known;
      LOG.log(System.Logger.Level.ERROR, fatal.getMessage(), trace);
      Replication local = lifecycle.replication();
      if (local != null) {
        local.consensus().halt(known);
      }
    }
    unreported = null;
  }

  private void recordIfOfDisk(Throwable error) {
    boolean isOfDisk =
        Futures.hasCause(error, IOException.class)
            || (error instanceof KvException known && known.code() == ErrorCode.IO_ERROR);
    if (isOfDisk && diskFailure == null) {
      diskFailure = error;
    }
    for (Throwable other : error.getSuppressed()) {
      recordIfOfDisk(other);
    }
  }

  @Override
  public @Nullable KvException diskFailure() {
    Throwable error = diskFailure;
    return error == null ? null : Failure.of(error);
  }

  /** Returns the member's services, or throws UNAVAILABLE. */
  private Joined joined() {
    Joined joined = lifecycle.joined();
    if (joined == null) {
      throw notJoined();
    }
    return joined;
  }

  /** Calls another node, which is possible as soon as this one knows its cluster. */
  private <T> CompletableFuture<T> call(Function<ClusterCalls, CompletableFuture<T>> operation) {
    ClusterCalls calls = lifecycle.calls();
    return calls == null ? CompletableFuture.failedFuture(notJoined()) : operation.apply(calls);
  }

  private <T> T status(Function<Joined, T> query, T beforeJoining) {
    Joined joined = lifecycle.joined();
    return joined == null ? beforeJoining : query.apply(joined);
  }

  private KvException notJoined() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "node " + options.node() + " has not joined a cluster yet");
  }

  @Override
  public String node() {
    return options.node();
  }

  @Override
  public CatalogState catalog() {
    return view.state();
  }

  @Override
  public ShardMap shardMap() {
    return map.get();
  }

  @Override
  public long firstEpochOf(String keyspace) {
    return view.firstEpochOf(keyspace);
  }

  @Override
  public CompletableFuture<CatalogResult.Accepted> change(
      CatalogCommand command, long deadlineNanos) {
    pace.recordActivity();
    return call(calls -> calls.catalog().change(command, deadlineNanos));
  }

  @Override
  public CompletableFuture<Void> catchUp(long deadlineNanos) {
    return call(calls -> calls.catalog().catchUp(deadlineNanos));
  }

  @Override
  public CompletableFuture<Void> spread(long epoch, long deadlineNanos) {
    ClusterCalls calls = lifecycle.calls();
    if (calls == null) {
      return CompletableFuture.completedFuture(null);
    }
    long now = platform.clock().nanos();
    // The change is committed, so leave time for the response to reach the caller.
    long until = now + Math.min(SPREAD_TIMEOUT.toNanos(), (deadlineNanos - now) / 2);
    return CompletableFuture.allOf(
        peerNodes.live().keySet().stream()
            .map(node -> calls.catalog().awaitKnown(node, epoch, until))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public Shard shard(long group) {
    pace.recordActivity();
    CatalogState state = view.state();
    if (group == CatalogState.CATALOG_GROUP || !state.groups().containsKey(group)) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "group %s is not a shard in the catalog at epoch %s".formatted(group, state.epoch()));
    }
    return joined().shards().get(group);
  }

  @Override
  public List<CompletableFuture<ReadResult>> read(
      List<ShardQuery> queries, Consistency consistency, long deadlineNanos) {
    boolean isEventual = consistency == Consistency.LOCAL || consistency == Consistency.QUORUM;
    if (isEventual) {
      return Cluster.super.read(queries, consistency, deadlineNanos);
    }
    pace.recordActivity();
    return joined().shards().reads().read(queries, consistency, deadlineNanos);
  }

  @Override
  public WorkingMemory workingMemory() {
    return joined().calls().peers().workingMemory();
  }

  @Override
  public Runnable coordinate(TransactionId id) {
    return joined().calls().coordinators().claim(id);
  }

  @Override
  public void countWrite(int keyspace, long bytes) {
    Joined joined = lifecycle.joined();
    if (joined != null) {
      joined.controller().admit(keyspace, bytes);
    }
  }

  @Override
  public CompletableFuture<?> split(String pool, long count, long deadlineNanos) {
    pace.recordActivity();
    Joined joined = lifecycle.joined();
    return joined == null
        ? CompletableFuture.failedFuture(notJoined())
        : joined.controller().split(pool, count, deadlineNanos);
  }

  @Override
  public ClusterTime time() {
    return new ClusterTime(
        clock.wallMillis(), clock.skewMillis(), clock.leadMillis(), clock.maxSpreadMillis());
  }

  @Override
  public boolean isDirectoryInDoubt() {
    return lifecycle.check().isDirectoryInDoubt();
  }

  @Override
  public String awaited() {
    String what = lifecycle.awaited();
    return what.isEmpty()
        ? "the election of a first leader; check that the founders are running"
        : what;
  }

  @Override
  public String omittedFounders() {
    return lifecycle.check().omission();
  }

  @Override
  public ClusterHealth health() {
    return health.health();
  }

  @Override
  public Redundancy redundancy() {
    return health.redundancy(view.state());
  }

  @Override
  public @Nullable String remainder(long group) {
    return health.remainder(group);
  }

  @Override
  public Set<String> stoppedNodes() {
    return health.stoppedNodes();
  }

  @Override
  public Map<String, Integer> runningLevels() {
    Map<String, Integer> levels = new TreeMap<>();
    health.running().forEach((node, heartbeat) -> levels.put(node, heartbeat.featureLevel()));
    return levels;
  }

  @Override
  public @Nullable Boolean holdsLongKeys(CatalogState.Node node) {
    NodeHeartbeat last =
        node.name().equals(node()) ? heartbeat() : peerNodes.lastHeartbeats().get(node.name());
    return (last == null || last.identity().disk() != node.disk()) ? null : last.holdsLongKeys();
  }

  @Override
  public boolean knowsFormedCluster() {
    return health.running().values().stream().anyMatch(heartbeat -> heartbeat.epoch() > 0);
  }

  @Override
  public Map<String, String> warnings() {
    return health.warnings(lifecycle.joined());
  }

  @Override
  public Map<String, String> splits() {
    return status(joined -> joined.controller().splits(view.state()), Map.of());
  }

  @Override
  public List<EvictionLog.Summary> evictions() {
    return status(joined -> joined.controller().evictions(), List.of());
  }

  @Override
  public Map<Integer, Long> keyspaceBytes() {
    return status(joined -> joined.controller().keyspaceBytes(), Map.of());
  }

  @Override
  public Map<String, EventualPoolStatus> eventualStatus() {
    return status(
        joined -> joined.replication().eventual().describe(view.state(), peerNodes.live()),
        Map.of());
  }

  @Override
  public Map<Long, ReplicaHealth> replicaHealth() {
    return periodicWork.replicaHealth();
  }

  @Override
  public Map<Long, String> copies() {
    Map<Long, String> copies = new TreeMap<>();
    status(joined -> joined.replication().copies(), Map.<Long, CopyProgress>of())
        .forEach((group, progress) -> copies.put(group, progress.toString()));
    return copies;
  }

  @Override
  public Map<Long, String> findings() {
    return status(joined -> joined.replication().findings(), Map.of());
  }

  @Override
  public void compareReplicas() {
    joined().replication().comparisons().compareAll();
  }

  @Override
  public Optional<ComparisonProgress> comparison() {
    return status(
        joined -> Optional.ofNullable(joined.replication().comparisons().progress()),
        Optional.empty());
  }

  @Override
  public Map<String, Fullness> fullness() {
    return status(joined -> joined.replication().admission().reports(), Map.of());
  }

  @Override
  public List<ReplicaStatus> replicas() {
    return status(joined -> joined.replication().status(), List.of());
  }

  @Override
  public int sessions() {
    return status(joined -> joined.replication().sessions(), 0);
  }

  @Override
  public int snapshots() {
    return status(joined -> joined.replication().snapshots(), 0);
  }

  @Override
  public Export export() {
    return new ClusterExport(
        this,
        view,
        peerNodes,
        clock,
        platform.scheduler(),
        lifecycle.leads(),
        lifecycle.ring(),
        lifecycle::replication,
        lifecycle::peerCalls);
  }

  @Override
  public long logBytes() {
    return status(joined -> joined.replication().logBytes(), 0L);
  }

  @Override
  public void serves(Map<String, Endpoint> endpoints) {
    lifecycle.registration().serves(endpoints);
  }

  @Override
  public void reports(Supplier<Bytes> source) {
    report = source;
  }

  @Override
  public CompletableFuture<Bytes> report(String node, long deadlineNanos) {
    return call(calls -> calls.peers().call(node, Kind.REPORT, Bytes.EMPTY, deadlineNanos));
  }

  @Override
  public CompletableFuture<KvException> failure() {
    Throwable why = unreported;
    if (why != null) {
      fail(why);
    }
    return failure;
  }

  @Override
  public void handOver() {
    periodicWork.handOver();
  }

  @Override
  public void close() {
    isClosing = true;
    try {
      periodicWork.leave();
    } finally {
      closeOpened();
    }
  }

  private void closeOpened() {
    try {
      synchronized (opened) {
        opened.close();
      }
    } catch (RuntimeException | Error e) {
      recordIfOfDisk(e);
      throw e;
    } finally {
      closed.complete(true);
    }
  }

  @Override
  public void whenClosed(Runnable task) {
    var _ = closed.thenRun(task);
  }
}
