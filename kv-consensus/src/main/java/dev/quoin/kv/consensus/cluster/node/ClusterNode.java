package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterHealth;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.ClusterTime;
import dev.quoin.kv.consensus.cluster.EventualPoolStatus;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.cluster.controller.LeadershipHandover;
import dev.quoin.kv.consensus.cluster.hosting.EventualGroups;
import dev.quoin.kv.consensus.cluster.hosting.PeriodicTask;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.CatalogFile;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.ClusterClock;
import dev.quoin.kv.consensus.cluster.membership.NodeAddresses;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.NodeIdentity;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.recovery.ClusterExport;
import dev.quoin.kv.consensus.cluster.recovery.StoreFounding;
import dev.quoin.kv.consensus.cluster.routing.EventualShard;
import dev.quoin.kv.consensus.cluster.routing.RoutedShard;
import dev.quoin.kv.consensus.cluster.routing.ShardMapCache;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.transaction.UnresolvedTransactions;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node's part in a cluster: {@link Membership} is how it gets into one and what it has there,
 * {@link PeerNodes} are the other nodes, and {@link CatalogView} is what it knows of the whole.
 */
public final class ClusterNode implements Cluster {
  private static final Duration TICK = Duration.ofMillis(20);
  private static final Duration CHORES = Duration.ofMillis(50);
  private static final Duration SPREADING = Duration.ofMillis(500);

  /** Between two attempts to hand over what a node leads whose disk is full. */
  private static final Duration HANDING_OVER = Duration.ofSeconds(2);

  private static final Duration NOTABLE_LEAD = Duration.ofMinutes(1);

  private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());

  private final ClusterOptions options;
  private final Platform platform;
  private final ClusterClock clock;
  private final Closers opened = new Closers();
  private final CompletableFuture<KvException> failure = new CompletableFuture<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final CatalogView view;
  private final Map<Long, Shard> shards = new ConcurrentHashMap<>();
  private final NodeDirectory directory;
  private final CatalogFile file;
  private final PeerNodes neighbours;
  private final Membership membership;
  private final ShardMapCache map;
  private final UnresolvedTransactions unresolved;
  private final NodeAddresses addresses;
  private CompletableFuture<?> handingOver = CompletableFuture.completedFuture(null);
  private long handedOverNanos;
  private volatile boolean leaving;
  private volatile Supplier<Bytes> report = () -> Bytes.EMPTY;

  private ClusterNode(ClusterOptions options, ClusterParts given) {
    this.options = options;
    this.clock = new ClusterClock(options.node(), given.platform().clock(), options.maxClockSkew());
    ClusterParts parts = given.platform(given.platform().withClock(clock));
    this.platform = parts.platform();
    this.view = new CatalogView(platform.clock());
    this.unresolved = new UnresolvedTransactions(platform.clock(), this::shard);
    opened.add(parts.peers()::close);
    boolean complete = false;
    try {
      directory =
          NodeDirectory.open(
              platform.files(), options.directory(), options.node(), platform.random());
      opened.add(directory::close);
      directory.checkWhole();
      file = new CatalogFile(platform.files(), directory.catalog());
      view.learn(file.load());
      neighbours =
          new PeerNodes(
              options.node(),
              platform,
              clock,
              at -> parts.peers().link(at, options.wireId(), options.node()),
              this::greeting);
      opened.add(neighbours::close);
      addresses = new NodeAddresses(options, neighbours);
      ChannelRouter switchboard = new ChannelRouter();
      switchboard.connect(PeerNodes.CHANNEL, neighbours.handler());
      membership =
          new Membership(
              options,
              parts,
              new Membership.Context(
                  directory,
                  switchboard,
                  neighbours,
                  clock,
                  view,
                  () -> report.get(),
                  this::leadersChanged,
                  this::fail));
      map = new ShardMapCache(view, membership.leads()::of);
      Listener listener =
          parts
              .peers()
              .listen(ListenOptions.at(options.listen()).clusterId(options.wireId()), switchboard);
      opened.add(listener::close);
      // Before the listener: who asks a replica that is closed is told so, and asks another one.
      opened.add(membership::close);
      options.founders().forEach(neighbours::meet);
      // What a member has is opened here and now, so that its caller is told if that fails.
      doChores();
      PeriodicTask ticks = PeriodicTask.start(platform.scheduler(), this::tick, this::fail);
      opened.add(ticks::close);
      PeriodicTask chores = PeriodicTask.start(platform.scheduler(), this::doChores, this::fail);
      opened.add(chores::close);
      complete = true;
    } finally {
      if (!complete) {
        opened.close();
      }
    }
  }

  /**
   * Starts a node of a cluster: one that was there before goes on with what it has; one that is new
   * founds the cluster together with the other founders, or is let in by them.
   *
   * <p>Returns as soon as this node's own directory is open and it listens. Until it knows of a
   * cluster, {@link Cluster#catalog} is empty and its shards are not there; what it waits for is
   * logged.
   *
   * @throws KvException NOT_APPLIED: IN_USE if somebody else has the directory or listens there,
   *     INVALID_ARGUMENT if the directory is of another node, WRONG_ENGINE, FORMAT_TOO_NEW,
   *     DAMAGED, IO_ERROR
   */
  public static Cluster start(ClusterOptions options, ClusterParts parts) {
    return new ClusterNode(options, parts);
  }

  /**
   * Makes the directory of a node that begins a cluster with the entries of an embedded store, and
   * of its keyspaces. The store stays as it is; nobody else has it open meanwhile. {@link #start}
   * goes on from there; other nodes are let in as into any cluster. Blocks.
   *
   * @param options as for {@link #start}; the directory is empty
   * @param store the directory of the store, made by an engine of the kind in {@code parts}
   * @return the names of the keyspaces
   * @throws KvException NOT_APPLIED, as {@link #start}; an attempt that failed may be repeated
   */
  public static List<String> create(ClusterOptions options, ClusterParts parts, Path store) {
    return StoreFounding.run(options, parts, store);
  }

  private NodeHeartbeat greeting() {
    Replication own = membership.replication();
    return new NodeHeartbeat(
        directory.identity(),
        options.reached(),
        view.state().epoch(),
        leaving || failure.isDone() || (own != null && own.lacksRoom()),
        FeatureLevel.LATEST,
        own == null ? Map.of() : own.leads(),
        own == null ? Map.of() : own.learns(),
        clock.reading());
  }

  private void leadersChanged() {
    map.leadersChanged();
    neighbours.hurry();
  }

  private Duration tick() {
    neighbours.tick();
    membership.tick();
    Replication own = membership.replication();
    clock.update(timekeepers(), own == null ? 0 : own.hybridMillis());
    if (own != null && view.state().featureLevel() >= FeatureLevel.TIME_JUMPS) {
      own.protectLeases();
    }
    return TICK;
  }

  /** Returns the members whose release reports its clock. */
  private Set<String> timekeepers() {
    CatalogState state = view.state();
    if (!state.isBootstrapped()) {
      return options.founders().keySet();
    }
    Set<String> names = new HashSet<>();
    for (CatalogState.Node node : state.nodes().values()) {
      if (node.isMember() && node.featureLevel() >= FeatureLevel.IDENTITIES) {
        names.add(node.name());
      }
    }
    return names;
  }

  private Set<String> callable() {
    Set<String> names = new TreeSet<>(neighbours.reachable().keySet());
    names.addAll(neighbours.detoured().keySet());
    return names;
  }

  /** Others lead while the disk of this node is full, unless theirs are as well. */
  private void leaveLeading() {
    Replication own = membership.replication();
    long now = platform.clock().nanos();
    boolean isDue = handingOver.isDone() && now - handedOverNanos >= HANDING_OVER.toNanos();
    if (own != null && !leaving && isDue && own.lacksRoom()) {
      handedOverNanos = now;
      handingOver = LeadershipHandover.handOver(own, neighbours, platform);
    }
  }

  private Duration doChores() {
    membership.advance(leaving);
    leaveLeading();
    CatalogState state = view.state();
    if (addresses.follow(state)) {
      file.save(state);
    }
    Replication own = membership.replication();
    ClusterCalls calls = membership.calls();
    if (own != null && calls != null && !leaving) {
      unresolved.tick(own.groups().all(), ids -> calls.coordinators().orphans(ids, callable()));
    }
    // Who leads what this node has no replica of is told by greetings.
    map.leadersChanged();
    return CHORES;
  }

  private void fail(Throwable why) {
    KvException known = Failure.of(why);
    KvException told =
        new KvException(
            known.code(),
            Outcome.IN_DOUBT,
            "node " + options.node() + " takes part in nothing any more: " + known.getMessage(),
            known);
    if (!leaving && failure.complete(told)) {
      LOG.log(System.Logger.Level.ERROR, told.getMessage(), known);
      Replication own = membership.replication();
      if (own != null) {
        own.halt(known);
      }
    }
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
  public CompletableFuture<CatalogResult.Accepted> change(
      CatalogCommand command, long deadlineNanos) {
    ClusterCalls calls = membership.calls();
    return calls == null
        ? Failure.unavailable(noMember())
        : calls.catalog().change(command, deadlineNanos);
  }

  @Override
  public CompletableFuture<Void> spread(long epoch, long deadlineNanos) {
    ClusterCalls calls = membership.calls();
    if (calls == null) {
      return CompletableFuture.completedFuture(null);
    }
    long now = platform.clock().nanos();
    // The change is made, so its answer must leave before the caller's deadline.
    long until = now + Math.min(SPREADING.toNanos(), (deadlineNanos - now) / 2);
    return CompletableFuture.allOf(
        neighbours.present().keySet().stream()
            .map(node -> calls.catalog().awaitKnown(node, epoch, until))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public Shard shard(long group) {
    CatalogState state = view.state();
    if (group == CatalogState.CATALOG_GROUP || !state.groups().containsKey(group)) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "group: %s (expected: one of a shard; epoch %s)".formatted(group, state.epoch()));
    }
    Shard shard = shards.get(group);
    return shard == null ? route(group) : shard;
  }

  @Override
  public Runnable coordinate(TransactionId id) {
    ClusterCalls calls = membership.calls();
    if (calls == null) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, noMember());
    }
    return calls.coordinators().claim(id);
  }

  private Shard route(long group) {
    ClusterCalls calls = membership.calls();
    Replication own = membership.replication();
    if (calls == null || own == null) {
      throw KvException.notApplied(ErrorCode.UNAVAILABLE, noMember());
    }
    if (membership.ring().isEventual(group)) {
      EventualGroups local = own.eventual();
      EventualShard.Context context =
          new EventualShard.Context(
              local::get, local.ring(), calls.shards(), local.stamps(), view, clock);
      return shards.computeIfAbsent(
          group, number -> new EventualShard(number, () -> otherReplicas(number), context));
    }
    RoutedShard.Context ways =
        new RoutedShard.Context(
            own.groups(),
            membership.leads(),
            calls.shards(),
            calls.attempts(),
            membership.majorities(),
            platform.random(),
            platform.tracer());
    return shards.computeIfAbsent(
        group, number -> new RoutedShard(number, () -> otherReplicas(number), ways));
  }

  private List<String> otherReplicas(long group) {
    CatalogState.Group known = view.state().groups().get(group);
    return known == null
        ? List.of()
        : neighbours.present().entrySet().stream()
            .filter(each -> known.replicas().contains(each.getValue().identity().id().text()))
            .map(Map.Entry::getKey)
            .toList();
  }

  private String noMember() {
    return "node " + options.node() + " is no member of a cluster yet";
  }

  @Override
  public Map<String, EventualPoolStatus> eventualStatus() {
    Replication own = membership.replication();
    return own == null ? Map.of() : own.eventual().describe(view.state(), neighbours.present());
  }

  @Override
  public ClusterTime time() {
    return new ClusterTime(clock.wallMillis(), clock.skewMillis(), clock.leadMillis());
  }

  @Override
  public ClusterHealth health() {
    Set<String> present = new HashSet<>();
    Stream.concat(neighbours.present().values().stream(), neighbours.detoured().values().stream())
        .map(NodeHeartbeat::identity)
        .filter(NodeIdentity::isMember)
        .forEach(identity -> present.add(identity.id().text()));
    if (directory.identity().isMember()) {
      present.add(directory.identity().id().text());
    }
    return ClusterHealth.of(view.state(), present, neighbours.problems().size());
  }

  @Override
  public Map<String, String> warnings() {
    Map<String, String> warnings = new TreeMap<>();
    String skew = clock.problem();
    if (skew != null) {
      warnings.put("clock", skew);
    }
    if (clock.leadMillis() > NOTABLE_LEAD.toMillis()) {
      warnings.put(
          "time",
          "the cluster's time is %s min ahead because a clock was wrong; it is catching up by itself"
              .formatted(TimeUnit.MILLISECONDS.toMinutes(clock.leadMillis())));
    }
    for (String node : neighbours.detoured().keySet()) {
      warnings.put(
          "link_" + node,
          "node %s reaches %s only through another node; check the network between them"
              .formatted(options.node(), node));
    }
    neighbours
        .problems()
        .forEach(
            (node, why) ->
                warnings.put(
                    "link_" + node,
                    "node %s cannot connect to %s: %s".formatted(options.node(), node, why)));
    return warnings;
  }

  @Override
  public List<ReplicaStatus> replicas() {
    Replication own = membership.replication();
    return own == null ? List.of() : own.status();
  }

  @Override
  public int sessions() {
    Replication own = membership.replication();
    return own == null ? 0 : own.sessions();
  }

  @Override
  public Export export() {
    return new ClusterExport(
        this,
        view,
        neighbours,
        clock,
        membership.leads(),
        membership.ring(),
        membership::replication,
        membership::peerCalls);
  }

  @Override
  public long logBytes() {
    Replication own = membership.replication();
    return own == null ? 0 : own.logBytes();
  }

  @Override
  public void serves(Map<String, Endpoint> endpoints) {
    membership.registration().serves(endpoints);
  }

  @Override
  public void reports(Supplier<Bytes> told) {
    report = told;
  }

  @Override
  public CompletableFuture<Bytes> report(String node, long deadlineNanos) {
    ClusterCalls calls = membership.calls();
    return calls == null
        ? Failure.unavailable(noMember())
        : calls.peers().call(node, Kind.REPORT, Bytes.EMPTY, deadlineNanos);
  }

  @Override
  public CompletableFuture<KvException> failure() {
    return failure;
  }

  @Override
  public void close() {
    leaving = true;
    neighbours.hurry();
    Replication own = membership.replication();
    if (own != null && !failure.isDone()) {
      LeadershipHandover.handOver(own, neighbours, platform).join();
      membership.awaitIdle();
    }
    try {
      synchronized (opened) {
        opened.close();
      }
    } finally {
      closed.complete(true);
    }
  }

  @Override
  public void whenClosed(Runnable task) {
    var unused = closed.thenRun(task);
  }
}
