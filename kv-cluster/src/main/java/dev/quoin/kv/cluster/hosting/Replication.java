package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.FoundingRecord;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.shard.group.Disposal;
import dev.quoin.kv.cluster.shard.group.DroppedKeyspaces;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.group.HealthMonitor;
import dev.quoin.kv.cluster.shard.group.LeadershipListener;
import dev.quoin.kv.cluster.shard.group.PeerHealth;
import dev.quoin.kv.cluster.shard.group.ReadRounds;
import dev.quoin.kv.cluster.shard.group.ReadThreads;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.replica.ExecutionListener;
import dev.quoin.kv.cluster.shard.replica.ReplicaListener;
import dev.quoin.kv.cluster.shard.replica.ReplicaMemory;
import dev.quoin.kv.cluster.shard.replica.ReplicaOptions;
import dev.quoin.kv.cluster.shard.snapshot.CopyProgress;
import dev.quoin.kv.cluster.shard.snapshot.Throttle;
import dev.quoin.kv.cluster.shard.space.Admission;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.transport.Identity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The shared log, consensus and replicas of a cluster member. Thread-safe. */
public final class Replication implements AutoCloseable {

  /** The number of threads that apply entries; at least two, so one slow group cannot stall all. */
  private static final int APPLYING_THREADS =
      Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

  /** Limits the disk and network bandwidth of snapshot transfers and anti-entropy. */
  private static final long TRANSFER_BYTES_PER_SECOND = 64L << 20;

  /**
   * The node-level services that replication uses.
   *
   * @param channel the channel of the consensus's messages
   * @param leadershipChanged runs on the loop when a group's leader changes
   * @param synced runs after each sync of the log
   * @param failed receives errors that are fatal to the node
   */
  public record Context(
      CatalogView view,
      long channel,
      ShardCalls shards,
      ReadRounds rounds,
      PeerCalls peers,
      EventualRing ring,
      Runnable leadershipChanged,
      Runnable synced,
      Consumer<Throwable> failed) {}

  private final NodeId self;
  private final @Nullable FoundingRecord founding;
  private final Context context;
  private final ClusterListener listener;
  private final Closers opened = new Closers();
  private final DiskSpace diskSpace;
  private final GroupParts parts;
  private final EventualGroups eventual;
  private final HostedGroups groups;
  private final FullnessMeter meter;
  private final Comparisons comparisons;
  private final Scrubber scrubber;
  private volatile @Nullable CatalogReplica catalog;

  private Replication(
      ClusterOptions options, ClusterParts given, NodeDirectory directory, Context context) {
    this.self = directory.identity().id();
    this.founding = directory.identity().founding();
    this.context = context;
    this.listener = new GuardedClusterListener(given.listener());
    boolean complete = false;
    try {
      PhysicalLog physical = given.log().open(directory.log(), given.platform());
      opened.add(physical::close);
      SharedLog log = SharedLog.open(physical, options.logBytes());
      this.diskSpace =
          new DiskSpace(
              given.platform().files(), options.directory(), physical, options.logBytes());
      Consensus consensus = startConsensus(options, given, log);
      opened.add(consensus::close);
      IndexBudget indexes = new IndexBudget(options.heap(), given.memoryBytes());
      ReplicaMemory memory = new ReplicaMemory(options.heap(), indexes::spareBytes);
      opened.add(indexes.count(memory::retainedBytes));
      PeerHealth peers = new PeerHealth();
      this.parts =
          new GroupParts(
              given.platform(),
              directory.groups(),
              log,
              diskSpace,
              new Admission(options.node(), this::isEssential),
              peers,
              new Disposal(self, context.view()::state, peers),
              new DroppedKeyspaces(context.view()::state),
              options.heap(),
              HistoryBudget.of(options.heap(), indexes::spareBytes, given.platform().clock()),
              memory,
              HeldSnapshots.Budget.of(options.heap()),
              consensus,
              consensus.afterTask(
                  new BoundedExecutor(given.platform().scheduler()::execute, APPLYING_THREADS)),
              new ReadThreads(given.platform().scheduler()::execute),
              context.rounds(),
              context.shards(),
              at ->
                  ReplicaStorage.open(
                      given.engine(),
                      at,
                      given.platform(),
                      given.storage(),
                      given.engineSettings(),
                      given.acceptsPlainLog()),
              new Throttle(given.platform().clock(), TRANSFER_BYTES_PER_SECOND),
              options.snapshotEvery(),
              ReplicaOptions.defaults(options.heap())
                  .sessions(options.sessions().idle(), options.sessions().limit()),
              replicaListener(given));
      this.eventual =
          new EventualGroups(
              options.node(),
              parts,
              context,
              (at, findings) ->
                  given
                      .engine()
                      .openDamaged(at, given.platform(), given.engineSettings(), findings),
              given.tombstoneGrace(),
              listener::repaired);
      this.groups = HostedGroups.open(self, parts, eventual, this::leadership, context.failed());
      opened.add(this::closeReplicas);
      this.meter = new FullnessMeter(options.node(), parts, groups, indexes);
      PeriodicTask maintenance =
          PeriodicTask.start(
              given.platform().scheduler(),
              new LogMaintenance(
                      log,
                      options.logBytes(),
                      memory,
                      diskSpace,
                      groups,
                      context.ring(),
                      parts.peerHealth())
                  ::step,
              context.failed());
      opened.add(maintenance::close);
      PeriodicTask reclaimer =
          PeriodicTask.start(
              given.platform().scheduler(),
              new SpaceReclaimer(parts, physical, groups)::step,
              context.failed());
      opened.add(reclaimer::close);
      this.comparisons =
          new Comparisons(
              options.node(),
              context.view()::state,
              groups,
              context.shards(),
              given.platform().scheduler(),
              listener);
      this.scrubber = new Scrubber(groups, eventual, comparisons, given.platform().clock());
      opened.add(
          PeriodicTask.start(given.platform().scheduler(), scrubber::step, context.failed())
              ::close);
      complete = true;
    } finally {
      if (!complete) {
        opened.close();
      }
    }
  }

  /**
   * Opens the shared log and starts the consensus. {@link #follow} opens the replicas.
   *
   * @throws dev.quoin.kv.KvException if the physical or the shared log cannot be opened
   */
  public static Replication open(
      ClusterOptions options, ClusterParts given, NodeDirectory directory, Context context) {
    return new Replication(options, given, directory, context);
  }

  /**
   * Returns whether a keyspace holds the locks or the accounts. It may if another node has only
   * just created it.
   */
  private boolean isEssential(int keyspace) {
    CatalogState state = context.view().state();
    Map<String, KeyspaceRoute> routes = state.keyspaces();
    KeyspaceRoute locks = routes.get(Leases.KEYSPACE);
    KeyspaceRoute accounts = routes.get(Identity.ACCOUNTS);
    return keyspace > state.lastKeyspace()
        || (locks != null && locks.number() == keyspace)
        || (accounts != null && accounts.number() == keyspace);
  }

  private Consensus startConsensus(ClusterOptions options, ClusterParts given, SharedLog log) {
    return given
        .consensus()
        .start(
            new NodeConsensusContext(
                self,
                given.platform(),
                options.heartbeat(),
                options.heap().heapBytes(),
                context.channel(),
                log,
                diskSpace,
                nanos -> {
                  listener.logSynced(nanos);
                  context.synced().run();
                },
                context.failed()));
  }

  private ReplicaListener replicaListener(ClusterParts given) {
    return new ReplicaListener() {
      @Override
      public ExecutionListener newExecutionListener() {
        return given.executions().get();
      }

      @Override
      public void failed(Throwable error) {
        context.failed().accept(error);
      }

      @Override
      public void proposed(int commands, int bytes) {
        listener.proposed(commands, bytes);
      }

      @Override
      public void applied(int entries, long lag, long nanos) {
        listener.applied(entries, nanos);
      }

      @Override
      public void readRound(int reads, long nanos) {
        listener.readRound(reads, nanos);
      }
    };
  }

  private LeadershipListener leadership(long group) {
    return (leader, term) -> {
      listener.ledBy(group, leader == null ? null : leader.name(), term);
      context.leadershipChanged().run();
    };
  }

  /**
   * Opens and removes replicas to match a catalog state. Until the catalog is bootstrapped, the
   * founding record determines which nodes hold its replicas.
   */
  public void follow(CatalogState state) {
    NodeId stored = new StoredGroup(parts.log().group(CatalogState.CATALOG_GROUP)).identity();
    NodeId wanted = stored;
    if (state.isBootstrapped() && (stored == null || stored.joined() <= state.epoch())) {
      wanted = state.member(CatalogState.CATALOG_GROUP, self.text());
    } else if (stored == null && founding != null && founding.catalog().contains(self.text())) {
      wanted = self;
    }
    CatalogReplica own = catalog;
    if (stored != null && !stored.equals(wanted)) {
      catalog = null;
      if (own != null) {
        own.close();
      }
      parts.log().forget(CatalogState.CATALOG_GROUP);
    } else if (own == null && wanted != null) {
      catalog = start(wanted, state);
    }
    groups.follow(state);
  }

  private CatalogReplica start(NodeId member, CatalogState state) {
    CatalogState.Group known = state.groups().get(CatalogState.CATALOG_GROUP);
    List<String> originals =
        known != null
            ? known.originalMembers()
            : founding != null ? founding.catalog() : List.of(member.text());
    return CatalogReplica.start(
        parts,
        member,
        originals.stream().map(NodeId::new).toList(),
        context.view(),
        leadership(CatalogState.CATALOG_GROUP));
  }

  /** Returns whether this node's disk has run out or hangs, so that it should lead no group. */
  public boolean hasUnusableDisk() {
    return diskSpace.use().isExhausted()
        || isLogStalled()
        || groups.all().stream().anyMatch(GroupReplica::isStalledOnDisk);
  }

  private boolean isLogStalled() {
    return parts.consensus().blockedNanos() >= HealthMonitor.STALL_TIMEOUT.toNanos();
  }

  /**
   * Returns the local replicas that are not healthy, by group. One that the catalog assigns to this
   * node is catching up until it is open.
   */
  public Map<Long, ReplicaHealth> health() {
    Map<Long, ReplicaHealth> health = unopened(context.view().state(), self);
    health.putAll(groups.unstarted());
    groups.all().forEach(replica -> health.put(replica.member().id(), replica.health()));
    // The other kinds of replica can only share the fate of the log.
    boolean isStalled = isLogStalled();
    eventual
        .health()
        .forEach((group, own) -> health.put(group, isStalled ? ReplicaHealth.STALLED : own));
    CatalogReplica own = catalog;
    // A node without replicas also reports a stalled catalog, so that it is given none.
    if (own != null || isStalled) {
      health.put(CatalogState.CATALOG_GROUP, healthOf(isStalled, own != null && own.isCurrent()));
    }
    health.values().removeIf(ReplicaHealth.HEALTHY::equals);
    return health;
  }

  private static ReplicaHealth healthOf(boolean isStalled, boolean isCurrent) {
    return isStalled
        ? ReplicaHealth.STALLED
        : isCurrent ? ReplicaHealth.HEALTHY : ReplicaHealth.CATCHING_UP;
  }

  /** Returns the {@link #health} of a node that has opened none of its replicas yet. */
  public static Map<Long, ReplicaHealth> unopened(CatalogState state, NodeId node) {
    Map<Long, ReplicaHealth> health = new TreeMap<>();
    for (long group : state.groups().keySet()) {
      if (state.member(group, node.text()) != null) {
        health.put(group, ReplicaHealth.CATCHING_UP);
      }
    }
    return health;
  }

  /** Passes the terms that another node leads to the local members of those groups. */
  public void recordLeaders(Map<Long, Integer> terms) {
    terms.forEach((group, term) -> {
      GroupMember member = member(group);
      if (member != null) {
        member.recordLeaderOf(term);
      }
    });
  }

  public PeerHealth peerHealth() {
    return parts.peerHealth();
  }

  /** Returns the admission of writes, which knows how full each node is. */
  public Admission admission() {
    return parts.admission();
  }

  /** Measures how full this node is, if that is due. May block. Must not be called concurrently. */
  public void measure() {
    meter.measureIfDue();
  }

  public Comparisons comparisons() {
    return comparisons;
  }

  /** Returns the faults that the scrub has found and no rebuild repairs, as sentences by group. */
  public Map<Long, String> findings() {
    return scrubber.findings();
  }

  /** Returns the progress of the copies that the local replicas are receiving, by group. */
  public Map<Long, CopyProgress> copies() {
    Map<Long, CopyProgress> all = eventual.copies();
    for (GroupReplica replica : groups.all()) {
      all.compute(replica.member().id(), (group, none) -> replica.copyProgress());
    }
    return all;
  }

  public HostedGroups groups() {
    return groups;
  }

  public EventualGroups eventual() {
    return eventual;
  }

  /** Returns the local replica of a Raft or eventual shard, or null. */
  public @Nullable LocalShard shard(long group) {
    GroupReplica replica = groups.get(group);
    return replica == null ? eventual.get(group) : replica;
  }

  public @Nullable CatalogReplica catalog() {
    return catalog;
  }

  /** Returns this node's Raft member of a group, or null if it has none. */
  public @Nullable GroupMember member(long group) {
    if (group == CatalogState.CATALOG_GROUP) {
      CatalogReplica own = catalog;
      return own == null ? null : own.member();
    }
    GroupReplica replica = groups.get(group);
    return replica == null ? null : replica.member();
  }

  /** Returns all Raft members on this node, starting with the catalog's. */
  public List<GroupMember> members() {
    List<GroupMember> members = new ArrayList<>();
    CatalogReplica own = catalog;
    if (own != null) {
      members.add(own.member());
    }
    groups.all().forEach(replica -> members.add(replica.member()));
    return members;
  }

  /** Returns the current term of each group that this node leads. */
  public Map<Long, Integer> leads() {
    Map<Long, Integer> leads = new TreeMap<>();
    for (GroupMember member : members()) {
      if (member.leads()) {
        leads.put(member.id(), member.term());
      }
    }
    return leads;
  }

  /**
   * Returns the applied index of each group in which this node is still catching up, and 0 for each
   * group that has been replaced and whose files it still has.
   */
  public Map<Long, Long> catchingUp() {
    Map<Long, Long> catchingUp = new TreeMap<>();
    groups.retired().stream()
        .filter(group -> !context.view().state().groups().containsKey(group))
        .forEach(group -> catchingUp.put(group, 0L));
    for (GroupMember member : members()) {
      // A learner that restarted before its promotion has the role of a follower.
      if (member.role() == ReplicaStatus.Role.LEARNER || !member.voters().contains(member.self())) {
        long group = member.id();
        GroupReplica replica = groups.get(group);
        CatalogReplica own = catalog;
        long applied =
            replica != null
                ? replica.caughtUpIndex()
                : own != null && group == CatalogState.CATALOG_GROUP ? own.appliedIndex() : -1;
        if (applied >= 0) {
          catchingUp.put(group, applied);
        }
      }
    }
    return catchingUp;
  }

  public List<ReplicaStatus> status() {
    List<ReplicaStatus> all = new ArrayList<>();
    CatalogReplica own = catalog;
    if (own != null) {
      all.add(own.status());
    }
    groups.all().forEach(replica -> all.add(replica.status()));
    all.addAll(eventual.status());
    all.sort(Comparator.comparingLong(ReplicaStatus::group));
    return all;
  }

  /** Returns the largest number of client sessions that any local replica tracks. */
  public int sessions() {
    return groups.all().stream().mapToInt(replica -> replica.machine().sessions()).max().orElse(0);
  }

  /** Returns the number of snapshots that the local replicas hold for clients. */
  public int snapshots() {
    return parts.snapshotBudget().snapshots().get();
  }

  /** Returns the latest hybrid time of any local replica, in epoch milliseconds. */
  public long hybridMillis() {
    long latest = eventual.now();
    for (GroupReplica replica : groups.all()) {
      latest = Math.max(latest, replica.replica().now());
    }
    return HybridLogicalClock.millis(latest);
  }

  public Consensus consensus() {
    return parts.consensus();
  }

  public void protectLeases() {
    groups.all().forEach(replica -> replica.replica().protectLeases());
  }

  public long logBytes() {
    return parts.log().bytes();
  }

  private void closeReplicas() {
    groups.close();
    CatalogReplica own = catalog;
    if (own != null) {
      own.close();
    }
  }

  /** Stops all replicas and syncs their data. Blocks. Idempotent. */
  @Override
  public void close() {
    opened.close();
  }
}
