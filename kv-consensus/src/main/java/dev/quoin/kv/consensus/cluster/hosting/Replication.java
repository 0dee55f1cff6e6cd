package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.Founding;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.eventual.EventualReplica;
import dev.quoin.kv.consensus.group.DiskRoom;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.group.LeadershipListener;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.log.SharedLogListener;
import dev.quoin.kv.consensus.peer.LocalShard;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.peer.ShardCalls;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.loop.LoopDriver;
import dev.quoin.kv.consensus.raft.loop.LoopListener;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.consensus.raft.wire.MessageRouter;
import dev.quoin.kv.consensus.replica.ReplicaListener;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotListener;
import dev.quoin.kv.consensus.replica.snapshot.Throttle;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Closers;
import io.microraft.RaftRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a member of a cluster runs: its log, the loop of its Raft groups, and their replicas.
 * Thread-safe.
 */
public final class Replication implements AutoCloseable {

  /** How many threads apply entries; a few groups that are slow must not hold up all others. */
  private static final int APPLYING_THREADS =
      Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

  /** What entries of all groups may take in memory; every garbage collection copies them. */
  private static final long PAYLOAD_BYTES =
      Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 64);

  /** What states on their way to other nodes may take of the disk and the network. */
  private static final long TRANSFER_BYTES_PER_SECOND = 64L << 20;

  /**
   * What it stands on.
   *
   * @param view the catalog
   * @param router the way between replicas
   * @param shards the replicas of other nodes
   * @param peers what carries their calls
   * @param ring who coordinates eventual shards
   * @param leadershipChanged is run on the loop
   * @param failed is told what the node must stop for
   */
  public record Context(
      CatalogView view,
      MessageRouter router,
      ShardCalls shards,
      PeerCalls peers,
      EventualRing ring,
      Runnable leadershipChanged,
      Consumer<Throwable> failed) {}

  private final NodeId self;
  private final @Nullable Founding founding;
  private final Context around;
  private final ClusterListener listener;
  private final Closers opened = new Closers();
  private final DiskRoom room;
  private final GroupParts parts;
  private final EventualGroups eventual;
  private final HostedGroups groups;
  private volatile @Nullable CatalogReplica catalog;

  private Replication(
      ClusterOptions options, ClusterParts given, NodeDirectory directory, Context around) {
    this.self = directory.identity().id();
    this.founding = directory.identity().founding();
    this.around = around;
    this.listener = new GuardedClusterListener(given.listener());
    boolean complete = false;
    try {
      PhysicalLog physical = given.log().open(directory.log(), given.platform());
      opened.add(physical::close);
      SharedLog log = SharedLog.open(physical, options.logBytes(), SharedLogListener.NONE);
      this.room = new DiskRoom(given.platform().files(), options.directory(), physical);
      LoopDriver driver = startLoop(options, given, log);
      opened.add(driver::close);
      this.parts =
          new GroupParts(
              given.platform(),
              directory.groups(),
              log,
              room,
              new PayloadBudget(PAYLOAD_BYTES),
              HistoryBudget.usual(),
              driver.loop(),
              new BoundedExecutor(given.platform().scheduler()::execute, APPLYING_THREADS),
              around.router(),
              around.shards(),
              at ->
                  given
                      .engine()
                      .open(at, given.platform(), given.storage(), given.engineSettings()),
              new Throttle(given.platform().clock(), TRANSFER_BYTES_PER_SECOND),
              options.groups(),
              options.replica(),
              replicaListener(),
              SnapshotListener.NONE);
      this.eventual =
          new EventualGroups(
              options.node(), parts, around.peers(), around.ring(), listener::repaired);
      this.groups = HostedGroups.open(self, parts, eventual, this::leadership, around.failed());
      opened.add(this::closeReplicas);
      PeriodicTask carrier =
          PeriodicTask.start(
              given.platform().scheduler(),
              new LogUpkeep(log, options.logBytes(), room, groups, around.ring())::step,
              around.failed());
      opened.add(carrier::close);
      PeriodicTask reclaimer =
          PeriodicTask.start(
              given.platform().scheduler(),
              new SpaceReclaimer(room, groups, given.platform().clock())::step,
              around.failed());
      opened.add(reclaimer::close);
      complete = true;
    } finally {
      if (!complete) {
        opened.close();
      }
    }
  }

  /**
   * Opens what the node has, and takes part with it.
   *
   * @throws dev.quoin.kv.KvException as the physical and the shared log
   */
  public static Replication open(
      ClusterOptions options, ClusterParts given, NodeDirectory directory, Context around) {
    return new Replication(options, given, directory, around);
  }

  private LoopDriver startLoop(ClusterOptions options, ClusterParts given, SharedLog log) {
    Barrier barrier =
        new Barrier() {
          @Override
          public long written() {
            return log.written();
          }

          @Override
          public boolean hasRoom(long bytes) {
            return room.hasRoom(bytes);
          }

          @Override
          public void sync() {
            log.sync();
          }
        };
    LoopListener loops =
        new LoopListener() {
          @Override
          public void halted(Throwable why) {
            around.failed().accept(why);
          }

          @Override
          public void synced(long nanos) {
            listener.logSynced(nanos);
          }
        };
    int scale = (int) (Duration.ofSeconds(1).toNanos() / options.heartbeat().toNanos());
    return given
        .loops()
        .start(
            "quoin-" + options.node(),
            lane ->
                new RaftLoop(
                    given.platform().clock(),
                    scale,
                    barrier,
                    lane,
                    around.router().outbox(),
                    loops));
  }

  private ReplicaListener replicaListener() {
    return new ReplicaListener() {
      @Override
      public void failed(Throwable error) {
        around.failed().accept(error);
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
      around.leadershipChanged().run();
    };
  }

  /**
   * Has the replicas that the catalog wants here. Before there is a catalog the founders have made
   * out who begins it.
   */
  public void follow(CatalogState state) {
    NodeId here = RestoredGroup.member(parts.log().group(CatalogState.CATALOG_GROUP));
    NodeId wanted = here;
    if (state.isBootstrapped() && (here == null || here.joined() <= state.epoch())) {
      wanted = state.member(CatalogState.CATALOG_GROUP, self.text());
    } else if (here == null && founding != null && founding.catalog().contains(self.text())) {
      wanted = self;
    }
    CatalogReplica own = catalog;
    if (here != null && !here.equals(wanted)) {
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
        around.view(),
        leadership(CatalogState.CATALOG_GROUP));
  }

  /** Returns whether others should lead, as the disk of this node is full. */
  public boolean lacksRoom() {
    return room.isShort() || groups.all().stream().anyMatch(GroupReplica::lacksRoom);
  }

  public HostedGroups groups() {
    return groups;
  }

  public EventualGroups eventual() {
    return eventual;
  }

  /** Returns this node's replica of a shard of either kind, or null. */
  public @Nullable LocalShard shard(long group) {
    GroupReplica replica = groups.get(group);
    return replica == null ? eventual.get(group) : replica;
  }

  public @Nullable CatalogReplica catalog() {
    return catalog;
  }

  /** Returns this node's membership in a group, or null if it has none. */
  public @Nullable GroupMember member(long group) {
    if (group == CatalogState.CATALOG_GROUP) {
      CatalogReplica own = catalog;
      return own == null ? null : own.member();
    }
    GroupReplica replica = groups.get(group);
    return replica == null ? null : replica.member();
  }

  /** Returns the memberships of this node, that in the catalog's group first. */
  public List<GroupMember> members() {
    List<GroupMember> members = new ArrayList<>();
    CatalogReplica own = catalog;
    if (own != null) {
      members.add(own.member());
    }
    groups.all().forEach(replica -> members.add(replica.member()));
    return members;
  }

  /** Returns the groups that this node leads, with the term in which it does. */
  public Map<Long, Integer> leads() {
    Map<Long, Integer> leads = new TreeMap<>();
    for (GroupMember member : members()) {
      if (member.leads()) {
        leads.put(member.group().id(), member.term());
      }
    }
    return leads;
  }

  /** Returns the groups that this node has yet to join, and up to where it has applied entries. */
  public Map<Long, Long> learns() {
    Map<Long, Long> learns = new TreeMap<>();
    for (GroupMember member : members()) {
      // One that was restarted before it could vote takes itself for a follower.
      if (member.role() == RaftRole.LEARNER || !member.voters().contains(member.self())) {
        long group = member.group().id();
        GroupReplica replica = groups.get(group);
        if (replica == null) {
          var unused = member.refresh();
          learns.put(group, member.commitIndex());
        } else {
          long learnt = replica.learnt();
          if (learnt >= 0) {
            learns.put(group, learnt);
          }
        }
      }
    }
    for (EventualReplica replica : eventual.all()) {
      if (eventual.repair().isBehind(replica.group())) {
        learns.put(replica.group(), 0L);
      }
    }
    return learns;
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

  /** Returns those of the replica that knows most; a client has one in each group it writes to. */
  public int sessions() {
    return groups.all().stream().mapToInt(replica -> replica.machine().sessions()).max().orElse(0);
  }

  /** Returns the latest hybrid time of any replica here, in milliseconds since 1970. */
  public long hybridMillis() {
    long latest = eventual.now();
    for (GroupReplica replica : groups.all()) {
      latest = Math.max(latest, replica.replica().now());
    }
    return HybridLogicalClock.millis(latest);
  }

  public void protectLeases() {
    groups.all().forEach(replica -> replica.replica().protectLeases());
  }

  public long logBytes() {
    return parts.log().bytes();
  }

  /** Stops taking part at once, after a failure; {@link #close} is still to be called. */
  public void halt(Throwable why) {
    parts.loop().halt(why);
  }

  private void closeReplicas() {
    groups.close();
    CatalogReplica own = catalog;
    if (own != null) {
      own.close();
    }
  }

  /** Ends all replicas and makes durable what they hold. Blocks. May be called twice. */
  @Override
  public void close() {
    opened.close();
  }
}
