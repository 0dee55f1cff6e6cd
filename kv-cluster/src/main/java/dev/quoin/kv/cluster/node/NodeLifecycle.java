package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.controller.ClusterController;
import dev.quoin.kv.cluster.hosting.EngineCheck;
import dev.quoin.kv.cluster.hosting.EventualRing;
import dev.quoin.kv.cluster.hosting.PeriodicTask;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.Founders;
import dev.quoin.kv.cluster.membership.MembershipCheck;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.GroupLeaders;
import dev.quoin.kv.cluster.routing.QuorumView;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.spi.consensus.Consensus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a node through joining a cluster, and owns the services that each stage starts.
 *
 * <pre>
 *   no cluster ──Founders──▶ has a cluster id ──Registration──▶ member
 *                            (ClusterCalls)                     (Joined)
 * </pre>
 *
 * <p>Each stage is saved to disk before it takes effect, so a restarted node resumes without
 * contacting other nodes. {@link #advance} must not be called concurrently; the other methods are
 * thread-safe.
 */
final class NodeLifecycle implements AutoCloseable {
  private static final Duration LOG_DELAY = Duration.ofSeconds(2);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);
  private static final System.Logger LOG = System.getLogger(NodeLifecycle.class.getName());

  /**
   * The components that exist before the node joins a cluster.
   *
   * @param consensus the name of the node's consensus
   * @param report produces this node's status report for other nodes
   * @param leadersChanged runs when a group's leader changes; must not block
   * @param active runs for each call from another node and each sync of the log; must not block
   * @param failed receives errors that are fatal to the node
   */
  record Context(
      NodeDirectory directory,
      String consensus,
      boolean holdsLongKeys,
      ChannelRouter channels,
      PeerNodes peerNodes,
      ClusterClock clock,
      CatalogView view,
      Supplier<Bytes> report,
      Runnable leadersChanged,
      Runnable active,
      Consumer<Throwable> failed,
      LongFunction<Shard> shards) {}

  private final ClusterOptions options;
  private final ClusterParts parts;
  private final Context context;
  private final GroupLeaders leads;
  private final QuorumView quorums;
  private final Registration registration;
  private volatile @Nullable ClusterCalls calls;
  private volatile @Nullable Joined joined;
  private final EventualRing ring;
  private final MembershipCheck check;
  private @Nullable Long listeningSinceNanos;
  private volatile String lastWaitReason = "";
  private long nextLogNanos;

  NodeLifecycle(ClusterOptions options, ClusterParts parts, Context context) {
    this.options = options;
    this.parts = parts;
    this.context = context;
    this.check =
        new MembershipCheck(options, context.directory(), context.peerNodes(), context.clock());
    check.checkFounders(context.view().state());
    this.ring = new EventualRing(context.view(), context.peerNodes(), context.directory());
    this.leads = new GroupLeaders(context.peerNodes(), this::member, ring);
    this.quorums = new QuorumView(context.view(), context.peerNodes(), options.node());
    this.registration =
        new Registration(
            context.directory(),
            context.peerNodes(),
            options.reached(),
            options.layout().zone(),
            parts.platform(),
            context.failed());
  }

  /**
   * Moves to the next stage if possible and runs the periodic work of the current one. Blocks while
   * it opens the node's log.
   *
   * @param leaving whether the node is shutting down, and so starts no controller work
   */
  void advance(boolean leaving) {
    check.checkConsensus();
    if (context.directory().identity().clusterId().isEmpty() && !findCluster()) {
      return;
    }
    check.checkPeers(context.view().state());
    EngineCheck.checkKeyLimits(context.view().state(), parts.engine());
    NodeIdentity identity = context.directory().identity();
    ClusterCalls current = calls;
    if (current == null) {
      current = startCalls(identity.clusterId());
    }
    if (identity.isMember()) {
      Joined member = joined;
      if (member == null) {
        member = join(identity, current);
      }
      member.replication().follow(context.view().state());
      if (!leaving) {
        member.controller().tick(context.view().state());
      }
    }
    registration.tick(context.view().state(), current.catalog());
    CatalogState.Node known = context.view().state().nodes().get(options.node());
    if (known != null && known.state() == CatalogState.NodeState.JOINING) {
      logWaiting(
          "`kv node add %s`, because no member of cluster %s has that name"
              .formatted(options.node(), identity.clusterId()));
    }
  }

  private boolean findCluster() {
    long now = parts.platform().clock().nanos();
    if (listeningSinceNanos == null) {
      listeningSinceNanos = now;
    }
    NodeIdentity self = context.directory().identity();
    Founders.Step step =
        Founders.next(
            self,
            options.founders().keySet(),
            context.peerNodes().live(),
            Duration.ofNanos(now - listeningSinceNanos),
            parts.platform().random());
    NodeIdentity next = step.identity();
    if (next != null) {
      context.directory().save(next);
      context.peerNodes().announce();
      LOG.log(
          System.Logger.Level.INFO,
          "node {0} {1} cluster {2}",
          self.node(),
          next.founding() == null ? "is joining" : "is founding",
          next.clusterId());
    } else if (step.isConflict()) {
      context
          .peerNodes()
          .conflicts()
          .report(self.node(), "node %s waits for %s".formatted(self.node(), step.waitingFor()));
    } else {
      logWaiting(step.waitingFor());
    }
    return next != null;
  }

  /** Logs what the node is waiting for, after an initial delay and then periodically. */
  private void logWaiting(String what) {
    long now = parts.platform().clock().nanos();
    if (!what.equals(lastWaitReason)) {
      lastWaitReason = what;
      nextLogNanos = now + LOG_DELAY.toNanos();
    } else if (now - nextLogNanos >= 0) {
      LOG.log(System.Logger.Level.INFO, "node {0} waits for {1}", options.node(), what);
      nextLogNanos = now + 10 * LOG_DELAY.toNanos();
    }
  }

  private ClusterCalls startCalls(String clusterId) {
    ClusterCalls created =
        new ClusterCalls(
            options,
            parts.platform(),
            context.clock(),
            clusterId,
            context.view(),
            leads,
            quorums,
            this::replication);
    created.peers().relays(context.peerNodes()::via);
    created
        .peers()
        .serve(
            Kind.REPORT,
            (from, request) ->
                CompletableFuture.supplyAsync(
                    context.report(), parts.platform().scheduler()::execute));
    context
        .channels()
        .connect(
            ChannelRouter.calls(clusterId),
            (node, channel, message) -> created.peers().received(node, message, context.active()));
    context.peerNodes().use(created);
    context
        .peerNodes()
        .onHeartbeat(heartbeat -> {
          if (heartbeat.identity().clusterId().equals(clusterId)
              && heartbeat.epoch() > context.view().state().epoch()) {
            created.catalog().fetch(heartbeat.node());
          }
        });
    calls = created;
    return created;
  }

  private Joined join(NodeIdentity identity, ClusterCalls current) {
    long raftChannel = ChannelRouter.raft(identity.clusterId());
    Replication opened =
        Replication.open(
            options,
            parts,
            context.directory(),
            new Replication.Context(
                context.view(),
                raftChannel,
                current.shards(),
                current.rounds(),
                current.peers(),
                ring,
                context.leadersChanged(),
                context.active(),
                context.failed()));
    ClusterController controller =
        new ClusterController(
            options,
            parts,
            context.directory(),
            context.peerNodes(),
            current.catalog(),
            current.peers(),
            opened,
            context.view(),
            context.shards());
    Joined member =
        new Joined(
            current,
            opened,
            controller,
            new ShardRoutes(context, parts.platform(), leads, quorums, current, opened));
    joined = member;
    Consensus consensus = opened.consensus();
    ConsensusRoutes routes = new ConsensusRoutes(consensus, identity.clusterId());
    boolean framesShowLiveness =
        options.heartbeat().multipliedBy(Consensus.IDLE_HEARTBEATS).compareTo(PeerNodes.PERIOD) < 0;
    context
        .channels()
        .connect(
            raftChannel,
            (node, channel, frame) -> {
              if (framesShowLiveness) {
                context.peerNodes().recordFrame(node);
              }
              consensus.received(node, frame);
            });
    context.peerNodes().use(routes);
    context.peerNodes().onHeartbeat(routes::onHeartbeat);
    context
        .peerNodes()
        .onHeartbeat(heartbeat -> {
          opened.admission().report(heartbeat.node(), heartbeat.fullness());
          if (heartbeat.identity().clusterId().equals(identity.clusterId())) {
            opened.recordLeaders(heartbeat.leads());
          }
        });
    return member;
  }

  private @Nullable GroupMember member(long group) {
    Replication local = replication();
    return local == null ? null : local.member(group);
  }

  /** Returns the member's services, or null until the node is a member. */
  @Nullable Joined joined() {
    return joined;
  }

  /** Returns what a node without a cluster waits for, or an empty string. */
  String awaited() {
    return context.directory().identity().clusterId().isEmpty() ? lastWaitReason : "";
  }

  MembershipCheck check() {
    return check;
  }

  EventualRing ring() {
    return ring;
  }

  GroupLeaders leads() {
    return leads;
  }

  Registration registration() {
    return registration;
  }

  /** Returns the peer request services, or null until the node has a cluster id. */
  @Nullable ClusterCalls calls() {
    return calls;
  }

  @Nullable PeerCalls peerCalls() {
    ClusterCalls current = calls;
    return current == null ? null : current.peers();
  }

  /** Returns the node's replicas, or null until the node is a member. */
  @Nullable Replication replication() {
    Joined member = joined;
    return member == null ? null : member.replication();
  }

  void tick(boolean isFrequent) {
    ClusterCalls current = calls;
    if (current != null) {
      current.tick();
    }
    Replication local = replication();
    if (local != null) {
      local.groups().tick(isFrequent);
    }
  }

  /** Blocks until no request from another node is in flight, or a timeout expires. */
  void awaitIdle() {
    ClusterCalls current = calls;
    long end = parts.platform().clock().nanos() + IDLE_TIMEOUT.toNanos();
    CompletableFuture<Void> idle = new CompletableFuture<>();
    if (current != null) {
      PeriodicTask watch =
          PeriodicTask.start(
              parts.platform().scheduler(),
              () -> {
                if (current.peers().serving() == 0 || parts.platform().clock().nanos() - end >= 0) {
                  idle.complete(null);
                }
                return Duration.ofMillis(5);
              },
              idle::completeExceptionally);
      idle.join();
      watch.close();
    }
  }

  /** Stops the replicas and the peer request services. Blocks. Idempotent. */
  @Override
  public void close() {
    ClusterCalls current = calls;
    Replication local = replication();
    try {
      if (local != null) {
        local.close();
      }
    } finally {
      if (current != null) {
        current.close();
      }
    }
  }
}
