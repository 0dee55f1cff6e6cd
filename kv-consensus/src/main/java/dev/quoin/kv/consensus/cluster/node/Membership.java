package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.controller.ClusterController;
import dev.quoin.kv.consensus.cluster.hosting.EventualRing;
import dev.quoin.kv.consensus.cluster.hosting.PeriodicTask;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.ClusterClock;
import dev.quoin.kv.consensus.cluster.membership.Founders;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.NodeIdentity;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.cluster.routing.GroupLeaders;
import dev.quoin.kv.consensus.cluster.routing.QuorumView;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.raft.wire.MessageRouter;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a node gets into a cluster, and what it has once it is there.
 *
 * <pre>
 *   knows of none ──Founders──▶ belongs to one ──Registration──▶ is a member
 *                               ClusterCalls                     Replication
 * </pre>
 *
 * What it learns it writes down before it acts by it: a node that starts again goes on from there,
 * and needs nobody for it. {@link #advance} is for one thread at a time, the rest for any.
 */
final class Membership implements AutoCloseable {
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);
  private static final System.Logger LOG = System.getLogger(Membership.class.getName());

  /**
   * What is there before.
   *
   * @param directory who the node is
   * @param switchboard hears other nodes
   * @param neighbours the other nodes
   * @param clock the time that the cluster agrees on
   * @param view what is known of the catalog
   * @param report says how this node is doing, to others that ask
   * @param leadersChanged is run, on threads that must not be held up, when another node leads
   * @param failed is told what the node must stop for
   */
  record Context(
      NodeDirectory directory,
      ChannelRouter switchboard,
      PeerNodes neighbours,
      ClusterClock clock,
      CatalogView view,
      Supplier<Bytes> report,
      Runnable leadersChanged,
      Consumer<Throwable> failed) {}

  private final ClusterOptions options;
  private final ClusterParts parts;
  private final Context ground;
  private final GroupLeaders leads;
  private final QuorumView majorities;
  private final Registration registration;
  private volatile @Nullable ClusterCalls calls;
  private volatile @Nullable Replication replication;
  private @Nullable ClusterController duties;
  private final EventualRing ring;
  private String waitedFor = "";
  private long tellAtNanos;

  Membership(ClusterOptions options, ClusterParts parts, Context ground) {
    this.options = options;
    this.parts = parts;
    this.ground = ground;
    this.ring = new EventualRing(ground.view(), ground.neighbours(), ground.directory());
    this.leads = new GroupLeaders(ground.neighbours(), this::member, ring);
    this.majorities = new QuorumView(ground.view(), ground.neighbours(), options.node());
    this.registration =
        new Registration(ground.directory(), options.reached(), parts.platform(), ground.failed());
  }

  /**
   * Does what comes next, if it can be done now. Blocks while it opens what the node has.
   *
   * @param leaving whether the node is about to end, and takes on nothing new
   */
  void advance(boolean leaving) {
    if (ground.directory().identity().clusterId().isEmpty() && !enter()) {
      return;
    }
    NodeIdentity identity = ground.directory().identity();
    ClusterCalls asked = calls;
    if (asked == null) {
      asked = ask(identity.clusterId());
    }
    if (identity.isMember()) {
      Replication own = replication;
      if (own == null) {
        own = open(identity, asked);
      }
      own.follow(ground.view().state());
      if (duties != null && !leaving) {
        duties.tick(ground.view().state());
      }
    }
    registration.tick(ground.view().state(), asked.catalog());
  }

  private boolean enter() {
    Map<String, NodeIdentity> others = new TreeMap<>();
    ground.neighbours().present().forEach((name, said) -> others.put(name, said.identity()));
    NodeIdentity self = ground.directory().identity();
    Founders.Step step =
        Founders.next(self, options.founders().keySet(), others, parts.platform().random());
    NodeIdentity next = step.identity();
    if (next != null) {
      ground.directory().save(next);
      ground.neighbours().hurry();
      LOG.log(
          System.Logger.Level.INFO,
          "node {0} {1} cluster {2}",
          self.node(),
          next.founding() == null ? "asks to be let into" : "founds",
          next.clusterId());
    } else {
      tell(step.waitsFor());
    }
    return next != null;
  }

  /** Says what is waited for, once it takes so long that somebody may ask. */
  private void tell(String what) {
    long now = parts.platform().clock().nanos();
    if (!what.equals(waitedFor)) {
      waitedFor = what;
      tellAtNanos = now + QUIET.toNanos();
    } else if (now - tellAtNanos >= 0) {
      LOG.log(System.Logger.Level.INFO, "node {0} waits for {1}", options.node(), what);
      tellAtNanos = now + 10 * QUIET.toNanos();
    }
  }

  private ClusterCalls ask(String clusterId) {
    ClusterCalls made =
        new ClusterCalls(
            options,
            parts.platform(),
            ground.clock(),
            clusterId,
            ground.view(),
            leads,
            majorities,
            this::replication);
    made.peers().detours(ground.neighbours()::via);
    made.peers()
        .serve(
            Kind.REPORT,
            (from, request) ->
                CompletableFuture.supplyAsync(
                    ground.report(), parts.platform().scheduler()::execute));
    ground.switchboard().connect(ChannelRouter.calls(clusterId), made.peers());
    ground.neighbours().use(made);
    ground
        .neighbours()
        .onGreeting(
            greeting -> {
              if (greeting.identity().clusterId().equals(clusterId)
                  && greeting.epoch() > ground.view().state().epoch()) {
                made.catalog().fetch(greeting.node());
              }
            });
    calls = made;
    return made;
  }

  private Replication open(NodeIdentity identity, ClusterCalls asked) {
    MessageRouter router =
        new MessageRouter(identity.id(), ChannelRouter.raft(identity.clusterId()));
    Replication opened =
        Replication.open(
            options,
            parts,
            ground.directory(),
            new Replication.Context(
                ground.view(),
                router,
                asked.shards(),
                asked.peers(),
                ring,
                ground.leadersChanged(),
                ground.failed()));
    replication = opened;
    RaftRoutes routes = new RaftRoutes(router, identity.clusterId());
    ground.switchboard().connect(router.channel(), router);
    ground.neighbours().use(routes);
    ground.neighbours().onGreeting(routes::heard);
    duties =
        new ClusterController(
            options,
            parts,
            ground.directory(),
            ground.neighbours(),
            asked.catalog(),
            asked.peers(),
            opened);
    return opened;
  }

  private @Nullable GroupMember member(long group) {
    Replication own = replication;
    return own == null ? null : own.member(group);
  }

  /** Returns who coordinates eventual shards. */
  EventualRing ring() {
    return ring;
  }

  /** Returns who leads which group. */
  GroupLeaders leads() {
    return leads;
  }

  QuorumView majorities() {
    return majorities;
  }

  Registration registration() {
    return registration;
  }

  /** Returns what it asks of others, or null while it belongs to no cluster. */
  @Nullable ClusterCalls calls() {
    return calls;
  }

  @Nullable PeerCalls peerCalls() {
    ClusterCalls current = calls;
    return current == null ? null : current.peers();
  }

  /** Returns what it has, or null while it is no member. */
  @Nullable Replication replication() {
    return replication;
  }

  void tick() {
    ClusterCalls asked = calls;
    if (asked != null) {
      asked.tick();
    }
    Replication own = replication;
    if (own != null) {
      own.groups().tick();
    }
  }

  /** Returns when nothing is done for other nodes at the moment, or after a while. */
  void awaitIdle() {
    ClusterCalls asked = calls;
    long end = parts.platform().clock().nanos() + IDLE_TIMEOUT.toNanos();
    CompletableFuture<Void> idle = new CompletableFuture<>();
    if (asked != null) {
      PeriodicTask watch =
          PeriodicTask.start(
              parts.platform().scheduler(),
              () -> {
                if (asked.peers().serving() == 0 || parts.platform().clock().nanos() - end >= 0) {
                  idle.complete(null);
                }
                return Duration.ofMillis(5);
              },
              idle::completeExceptionally);
      idle.join();
      watch.close();
    }
  }

  /** Ends what the node has in the cluster. Blocks. May be called twice. */
  @Override
  public void close() {
    ClusterCalls asked = calls;
    Replication own = replication;
    try {
      if (own != null) {
        own.close();
      }
    } finally {
      if (asked != null) {
        asked.close();
      }
    }
  }
}
