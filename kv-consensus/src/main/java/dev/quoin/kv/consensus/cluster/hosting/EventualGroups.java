package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.EventualPoolStatus;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.eventual.Coordinator;
import dev.quoin.kv.consensus.eventual.EventualCalls;
import dev.quoin.kv.consensus.eventual.EventualReplica;
import dev.quoin.kv.consensus.eventual.Members;
import dev.quoin.kv.consensus.eventual.Repair;
import dev.quoin.kv.consensus.eventual.RepairListener;
import dev.quoin.kv.consensus.eventual.ReplicaHandoff;
import dev.quoin.kv.consensus.eventual.Stamps;
import dev.quoin.kv.consensus.eventual.WriteFeed;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.group.ReadThreads;
import dev.quoin.kv.consensus.peer.EventualWrite;
import dev.quoin.kv.consensus.peer.LocalShard;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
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
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The replicas of eventual shards on this node, and the services they share. Thread-safe. */
public final class EventualGroups {
  /** The minimum time to keep tombstones, which exceeds the delay of any message. */
  private static final Duration TOMBSTONE_GRACE = Duration.ofHours(1);

  private final GroupParts parts;
  private final EventualRing ring;
  private final Stamps stamps;

  private final Repair repair;
  private final Coordinator coordinator;

  private final WriteFeed feed;
  private final EventualCalls calls;
  private final Map<Long, EventualReplica> replicas = new ConcurrentSkipListMap<>();
  private final Map<Long, Executor> shares = new ConcurrentHashMap<>();
  private final Map<Long, ReplicaHandoff> handoffs = new ConcurrentHashMap<>();

  EventualGroups(
      String node, GroupParts parts, PeerCalls peers, EventualRing ring, RepairListener listener) {

    this.parts = parts;
    this.ring = ring;
    Platform platform = parts.platform();
    Executor threads = platform.scheduler()::execute;
    ReadThreads readThreads = new ReadThreads(threads);
    LongFunction<Executor> reading =
        group -> shares.computeIfAbsent(group, first -> readThreads.newShare());
    this.stamps = new Stamps(platform.clock(), node);

    this.calls = new EventualCalls(peers, replicas::get, reading);
    this.feed = new WriteFeed(calls, ring, platform.clock(), parts.heap());
    this.coordinator = new Coordinator(calls, ring, feed, stamps, platform.clock(), reading);
    this.repair =
        new Repair(
            calls,
            ring,
            stamps,
            platform,
            parts.throttle(),
            new BoundedExecutor(threads, 1),
            listener);

    ring.setBehindCheck(group -> repair.isBehind(group) || lacksRoom(group));
  }

  private boolean lacksRoom(long group) {
    EventualReplica replica = replicas.get(group);
    return replica != null && replica.lacksRoom();
  }

  /** Opens or creates a replica. Blocks. */
  void open(GroupSpec spec, CatalogState state) {
    EventualReplica replica = EventualReplica.open(spec, parts, TOMBSTONE_GRACE);
    stamps.observe(replica.store().latest());
    replica.follow(state);
    replicas.put(spec.number(), replica);
  }

  /** Advances the handoff of an obsolete replica; returns true once a member has its writes. */
  boolean isHandedOff(long group, CatalogState state) {
    EventualReplica replica = replicas.get(group);
    return replica == null
        || handoffs
            .computeIfAbsent(
                group,
                number ->
                    new ReplicaHandoff(
                        calls,
                        ring,
                        replica,
                        repair.sharedUntil(group),
                        parts.platform().clock(),
                        parts.platform().scheduler()::execute))
            .isDone(state);
  }

  /** Closes a replica and deletes its data. Returns false if the replica was not open. */
  boolean remove(long group) {
    EventualReplica replica = replicas.remove(group);
    handoffs.remove(group);
    shares.remove(group);
    repair.forget(group);
    if (replica != null) {
      replica.destroy();
    }
    return replica != null;
  }

  boolean has(long group) {
    return replicas.containsKey(group);
  }

  /** Returns the local replica of a group, or null if there is none or it is catching up. */
  public @Nullable EventualReplica upToDate(long group) {
    return has(group) && !repair.isBehind(group) ? replicas.get(group) : null;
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

  void follow(CatalogState state) {
    replicas.values().forEach(replica -> replica.follow(state));
  }

  boolean isEmpty() {
    return replicas.isEmpty();
  }

  void tick() {
    ring.refresh();
    feed.tick();
    replicas.values().forEach(EventualReplica::tick);
    repair.tick(replicas.values());
  }

  /** Returns the status of each replica. Terms and indexes are 0: there is no replicated log. */
  List<ReplicaStatus> status() {
    List<ReplicaStatus> all = new ArrayList<>();
    for (EventualReplica replica : replicas.values()) {
      String primary = ring.primary(replica.group());
      all.add(
          new ReplicaStatus(
              replica.group(),
              replica.pool(),
              ring.node().equals(primary) ? ReplicaStatus.Role.LEADER : ReplicaStatus.Role.FOLLOWER,
              primary,
              0,
              0,
              0,
              0,
              0,
              replica.diskBytes(),
              repair.isBehind(replica.group())));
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
    Set<String> suspects = new TreeSet<>();
    Repair.Totals totals = Repair.Totals.NONE;
    for (long group : pool.groups()) {
      coordinated += ring.node().equals(ring.primary(group)) ? 1 : 0;
      if (replicas.containsKey(group)) {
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
        totals.bytes());
  }

  /** Closes all replicas. Idempotent. */
  void close() {
    feed.tick();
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
