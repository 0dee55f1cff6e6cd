package dev.quoin.kv.cluster.hosting;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.shard.eventual.Coordinator;
import dev.quoin.kv.cluster.shard.eventual.EventualCalls;
import dev.quoin.kv.cluster.shard.eventual.EventualReplica;
import dev.quoin.kv.cluster.shard.eventual.Members;
import dev.quoin.kv.cluster.shard.eventual.Rebuild;
import dev.quoin.kv.cluster.shard.eventual.Repair;
import dev.quoin.kv.cluster.shard.eventual.RepairListener;
import dev.quoin.kv.cluster.shard.eventual.ReplicaHandoff;
import dev.quoin.kv.cluster.shard.eventual.Stamps;
import dev.quoin.kv.cluster.shard.eventual.TombstoneTiming;
import dev.quoin.kv.cluster.shard.eventual.WriteFeed;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.group.ReadThreads;
import dev.quoin.kv.cluster.shard.peer.EventualWrite;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.snapshot.CopyProgress;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The replicas of eventual shards on this node, and the services they share. Thread-safe. */
public final class EventualGroups {
  /**
   * Dropping a keyspace makes all replicas of its pool read a table at once. This limit leaves CPU
   * time for requests.
   */
  private static final int SCANNING_THREADS = 2;

  private final GroupParts parts;
  private final EventualRing ring;
  private final Stamps stamps;

  private final Repair repair;
  private final Coordinator coordinator;

  private final WriteFeed feed;
  private final EventualCalls calls;
  private final Map<Long, EventualReplica> replicas = new ConcurrentSkipListMap<>();

  /** The damaged replicas, from the discovery until a successor serves. They may not be open. */
  private final Map<Long, Rebuild> rebuilds = new ConcurrentSkipListMap<>();

  private final Rebuild.Context rebuilding;
  private final Map<Long, Executor> shares = new ConcurrentHashMap<>();
  private final Map<Long, ReplicaHandoff> handoffs = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private CatalogState catalog = CatalogState.EMPTY;

  EventualGroups(
      String node,
      GroupParts parts,
      Replication.Context context,
      Rebuild.Salvager salvager,
      Duration grace,
      RepairListener listener) {
    EventualRing ring = context.ring();
    this.parts = parts;
    this.ring = ring;
    Platform platform = parts.platform();
    Executor threads = platform.scheduler()::execute;
    ReadThreads readThreads = new ReadThreads(threads);
    LongFunction<Executor> reading =
        group -> shares.computeIfAbsent(group, first -> readThreads.newShare());
    this.stamps = new Stamps(platform.clock(), node, new TombstoneTiming(grace));

    this.calls = new EventualCalls(context.peers(), replicas::get, reading);
    this.feed = new WriteFeed(calls, ring, platform.clock(), parts.heap());
    this.coordinator =
        new Coordinator(calls, context.shards(), ring, feed, stamps, platform.clock(), reading);
    this.repair =
        new Repair(
            calls,
            ring,
            stamps,
            platform,
            parts.throttle(),
            new BoundedExecutor(threads, 1),
            listener);

    this.rebuilding =
        new Rebuild.Context(
            parts,
            calls,
            ring,
            stamps,
            new BoundedExecutor(threads, SCANNING_THREADS),
            repair,
            salvager,
            new Host(),
            new AtomicBoolean());
    ring.setLocalHealth(this::health);
  }

  /** Returns the state of the local replica of a group, apart from that of the shared log. */
  private ReplicaHealth health(long group) {
    EventualReplica replica = replicas.get(group);
    if (replica == null) {
      return rebuilds.containsKey(group) ? ReplicaHealth.DAMAGED : ReplicaHealth.CATCHING_UP;
    } else if (replica.damage() != null || replica.isRefilling()) {
      return ReplicaHealth.DAMAGED;
    } else if (replica.isFull()) {
      return ReplicaHealth.FULL;
    }
    return replica.isObsolete() || repair.isBehind(group)
        ? ReplicaHealth.CATCHING_UP
        : ReplicaHealth.HEALTHY;
  }

  /** Returns the state of each local replica, by group. */
  Map<Long, ReplicaHealth> health() {
    Map<Long, ReplicaHealth> all = new TreeMap<>();
    specs().keySet().forEach(group -> all.put(group, health(group)));
    return all;
  }

  /** Returns the progress of the local replicas that are fetching what they lack, by group. */
  Map<Long, CopyProgress> copies() {
    Map<Long, CopyProgress> all = new TreeMap<>();
    replicas
        .keySet()
        .forEach(group -> all.put(group, new CopyProgress(repair.catchUpBytes(group), 0)));
    all.values().removeIf(CopyProgress.NONE::equals);
    return all;
  }

  private Map<Long, GroupSpec> specs() {
    Map<Long, GroupSpec> all = new TreeMap<>();
    rebuilds.forEach((group, rebuild) -> all.put(group, rebuild.spec()));
    replicas.forEach((group, replica) -> all.put(group, replica.spec()));
    return all;
  }

  /** Opens or creates a replica, or parks it if its engine is damaged. Blocks. */
  void open(GroupSpec spec, CatalogState state) {
    follow(state);
    Rebuild rebuild = new Rebuild(rebuilding, spec);
    if (!rebuild.open()) {
      rebuilds.put(spec.number(), rebuild);
    }
  }

  /** Lets a {@link Rebuild} exchange the replica of its group. */
  private final class Host implements Rebuild.Host {
    @Override
    public @Nullable EventualReplica get(long group) {
      return replicas.get(group);
    }

    @Override
    public void add(EventualReplica replica) {
      repair.forget(replica.group());
      ring.forget(replica.group());
      synchronized (EventualGroups.this) {
        replica.follow(catalog);
        replicas.put(replica.group(), replica);
      }
    }

    @Override
    public void withdraw(long group) {
      replicas.remove(group);
      handoffs.remove(group);
    }
  }

  /** Advances the handoff of an obsolete replica; returns true once a member has its writes. */
  boolean isHandedOff(long group, CatalogState state) {
    EventualReplica replica = replicas.get(group);
    if (replica == null || replica.damage() != null || rebuilds.containsKey(group)) {
      // A rebuild first hands over what is readable.
      return !has(group);
    }
    return handoffs
        .computeIfAbsent(
            group,
            number ->
                new ReplicaHandoff(
                    calls, ring, stamps, replica, repair.replicatedUntil(group), parts.platform()))
        .isDone(state);
  }

  /** Closes a replica and deletes its data. Returns false if the replica was not open. */
  boolean remove(long group) {
    EventualReplica replica = replicas.remove(group);
    rebuilds.remove(group);
    handoffs.remove(group);
    shares.remove(group);
    repair.forget(group);
    if (replica != null) {
      replica.destroy();
    }
    return replica != null;
  }

  boolean has(long group) {
    return replicas.containsKey(group) || rebuilds.containsKey(group);
  }

  /**
   * Returns the local replica of a group for a backup, or null if there is none or it is catching
   * up. One that is full may lack writes.
   */
  public @Nullable EventualReplica upToDate(long group) {
    EventualReplica replica = replicas.get(group);
    return replica != null
            && !repair.isBehind(group)
            && !replica.isRefilling()
            && !replica.store().hasUnsweptRanges()
        ? replica
        : null;
  }

  Collection<EventualReplica> all() {
    return replicas.values();
  }

  /** Returns the hybrid time that this node's eventual replicas share. */
  long now() {
    return stamps.now();
  }

  public Repair repair() {
    return repair;
  }

  public EventualRing ring() {
    return ring;
  }

  public Stamps stamps() {
    return stamps;
  }

  /** Returns the open replica of a group, whatever its state, or null. */
  public @Nullable EventualReplica replica(long group) {
    return replicas.get(group);
  }

  public boolean isEventual(long group) {
    return ring.isEventual(group);
  }

  synchronized void follow(CatalogState state) {
    if (state.epoch() >= catalog.epoch()) {
      catalog = state;
      replicas.values().forEach(replica -> replica.follow(state));
    }
  }

  private synchronized CatalogState catalog() {
    return catalog;
  }

  boolean isEmpty() {
    return replicas.isEmpty() && rebuilds.isEmpty();
  }

  void tick() {
    ring.refresh();
    feed.tick();
    replicas.values().forEach(EventualReplica::tick);
    repair.tick(replicas.values());
    for (EventualReplica replica : replicas.values()) {
      if (replica.damage() != null || replica.isRefilling()) {
        rebuilds.computeIfAbsent(replica.group(), group -> new Rebuild(rebuilding, replica.spec()));
      }
    }
    rebuilds.values().removeIf(rebuild -> rebuild.advance(catalog()));
  }

  /** Returns the status of each replica. Terms and indexes are 0: there is no replicated log. */
  List<ReplicaStatus> status() {
    List<ReplicaStatus> all = new ArrayList<>();
    for (GroupSpec spec : specs().values()) {
      EventualReplica replica = replicas.get(spec.number());
      String primary = ring.primary(spec.number());
      all.add(
          new ReplicaStatus(
              spec.number(),
              spec.pool(),
              ring.node().equals(primary) ? ReplicaStatus.Role.LEADER : ReplicaStatus.Role.FOLLOWER,
              primary,
              0,
              0,
              0,
              0,
              0,
              replica == null ? 0 : replica.diskBytes(),
              replica == null || repair.isBehind(spec.number())));
    }
    return all;
  }

  /** Returns the status of each eventual pool, by pool name. */
  public Map<String, EventualPoolStatus> describe(
      CatalogState state, Map<String, NodeHeartbeat> present) {
    Map<String, EventualPoolStatus> pools = new TreeMap<>();
    for (CatalogState.Pool pool : state.pools().values()) {
      if (pool.mode() == PoolMode.EVENTUAL) {
        pools.put(pool.name(), describe(pool, state, present));
      }
    }
    return pools;
  }

  private EventualPoolStatus describe(
      CatalogState.Pool pool, CatalogState state, Map<String, NodeHeartbeat> live) {
    int coordinated = 0;
    int behind = 0;
    long purged = 0;
    Set<String> suspects = new TreeSet<>();
    Repair.Totals totals = Repair.Totals.NONE;
    for (long group : pool.groups()) {
      coordinated += ring.node().equals(ring.primary(group)) ? 1 : 0;
      EventualReplica replica = replicas.get(group);
      if (replica != null) {
        purged += replica.store().purgedTombstones();
        behind += repair.isBehind(group) ? 1 : 0;
        totals = totals.plus(repair.totals(group));
      }
      for (String id : Members.of(state, group).all()) {
        String name = Members.name(id);
        if (!name.equals(ring.node()) && !live.containsKey(name)) {
          suspects.add(name);
        }
      }
    }
    boolean isCompared = totals.comparedNanos() != 0 && !totals.equals(Repair.Totals.NONE);
    return new EventualPoolStatus(
        pool.groups().size(),
        coordinated,
        behind,
        List.copyOf(suspects),
        isCompared
            ? Duration.ofNanos(parts.platform().clock().nanos() - totals.comparedNanos())
            : null,
        totals.entries(),
        totals.bytes(),
        purged);
  }

  /** Closes all replicas. Idempotent. */
  void close() {
    feed.tick();
    rebuilding.isClosed().set(true);
    rebuilds.values().forEach(Rebuild::awaitIdle);
    List<EventualReplica> last = List.copyOf(replicas.values());
    replicas.clear();
    last.forEach(EventualReplica::close);
  }

  /** Returns the local replica that serves requests for a shard, or null if there is none. */
  public @Nullable LocalShard get(long group) {
    EventualReplica replica = replicas.get(group);
    return replica == null || replica.isRetired() ? null : new LocalEventualShard(replica);
  }

  private final class LocalEventualShard implements LocalShard {
    private final EventualReplica replica;

    LocalEventualShard(EventualReplica replica) {
      this.replica = replica;
    }

    @Override
    public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
      return write(
          new EventualWrite(submission.command(), EventualWrite.Mode.FAST, 0, Long.MAX_VALUE),
          deadlineNanos);
    }

    @Override
    public CompletableFuture<Applied> write(EventualWrite write, long deadlineNanos) {
      return coordinator.write(replica, write, deadlineNanos);
    }

    @Override
    public CompletableFuture<ReadResult> read(
        Query query, Consistency consistency, long seen, long deadlineNanos) {
      return coordinator.read(replica, query, consistency, deadlineNanos);
    }

    @Override
    public boolean isFilled() {
      return replica.isFilled();
    }

    @Override
    public CompletableFuture<Long> readIndex() {
      return CompletableFuture.failedFuture(hasNoLog());
    }

    @Override
    public SnapshotPeer snapshots() {
      throw hasNoLog();
    }

    private KvException hasNoLog() {
      return KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "group " + replica.group() + " is in an eventual pool and has no replicated log");
    }
  }
}
