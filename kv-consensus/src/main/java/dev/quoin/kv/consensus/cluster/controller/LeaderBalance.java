package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.consensus.placement.Leaders;
import dev.quoin.kv.consensus.placement.Leaders.Handover;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Has the nodes lead evenly: whoever leads the catalog asks those that lead too much to hand a
 * group over, one after another, and only while everybody has been there for a while and nothing
 * moves. As he alone decides, and a leader stays unless another node is better off by it, nothing
 * goes to and fro. For one thread at a time.
 */
final class LeaderBalance {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Clock clock;
  private final Duration calm;
  private final PeerNodes neighbours;
  private final PeerCalls calls;
  private final Replication replication;
  private final NodeId self;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private Map<Long, String> lastSeen = Map.of();
  private long changedNanos;

  /**
   * Makes it, and serves the wishes of others from now on.
   *
   * @param calm how long nothing may have changed before it does something
   */
  LeaderBalance(
      Clock clock,
      Duration calm,
      PeerNodes neighbours,
      PeerCalls calls,
      Replication replication,
      NodeId self) {
    this.clock = clock;
    this.calm = calm;
    this.neighbours = neighbours;
    this.calls = calls;
    this.replication = replication;
    this.self = self;
    this.changedNanos = clock.nanos();
    calls.serve(Kind.HAND_OVER, (from, request) -> serve(request));
  }

  void tick(CatalogState state) {
    GroupMember own = replication.member(CatalogState.CATALOG_GROUP);
    if (own == null || !own.leads()) {
      lastSeen = Map.of();
      return;
    }
    if (!inFlight.isDone()) {
      return;
    }
    if (inFlight.isCompletedExceptionally()) {
      inFlight = CompletableFuture.completedFuture(null);
      changedNanos = clock.nanos();
    }
    Map<String, NodeHeartbeat> present = neighbours.present();
    Map<Long, String> leaders = leaders(present);
    Set<String> able = able(present);
    boolean settled =
        leaders.equals(lastSeen)
            && state.moves().isEmpty()
            && able.containsAll(state.usable())
            && haveLeaders(state, leaders);
    if (!settled) {
      lastSeen = leaders;
      changedNanos = clock.nanos();
    } else if (clock.nanos() - changedNanos >= calm.toNanos()) {
      Handover next = Leaders.next(state.placed(), leaders, able);
      String leader = next == null ? null : leaders.get(next.group());
      if (next != null && leader != null) {
        inFlight = ask(new NodeId(leader), next);
      }
    }
  }

  /** Returns whether every Raft group has a leader. Eventual groups never have one. */
  private static boolean haveLeaders(CatalogState state, Map<Long, String> leaders) {
    return state.pools().values().stream()
        .filter(pool -> pool.mode() != PoolMode.EVENTUAL)
        .allMatch(pool -> leaders.keySet().containsAll(pool.groups()));
  }

  private Map<Long, String> leaders(Map<String, NodeHeartbeat> present) {
    Map<Long, Integer> terms = new HashMap<>(replication.leads());
    Map<Long, String> leaders = new TreeMap<>();
    terms.keySet().forEach(group -> leaders.put(group, self.text()));
    for (NodeHeartbeat greeting : present.values()) {
      greeting
          .leads()
          .forEach(
              (group, term) -> {
                if (term > terms.getOrDefault(group, -1)) {
                  terms.put(group, term);
                  leaders.put(group, greeting.identity().id().text());
                }
              });
    }
    return leaders;
  }

  private Set<String> able(Map<String, NodeHeartbeat> present) {
    Set<String> able = new TreeSet<>(Set.of(self.text()));
    for (NodeHeartbeat greeting : present.values()) {
      if (!greeting.leaving() && greeting.identity().isMember()) {
        able.add(greeting.identity().id().text());
      }
    }
    return able;
  }

  private CompletableFuture<?> ask(NodeId leader, Handover wish) {
    Bytes request = new BinaryWriter().number(wish.group()).text(wish.node()).finish();
    return leader.equals(self)
        ? serve(request)
        : calls.call(leader.name(), Kind.HAND_OVER, request, clock.nanos() + TIMEOUT.toNanos());
  }

  private CompletableFuture<Bytes> serve(Bytes request) {
    BinaryReader in = new BinaryReader(request, "wish for a leader");
    long group = in.number();
    String node = in.text("node", NodeId.MAX_BYTES);
    in.end();
    GroupMember member = replication.member(group);
    if (member != null && member.leads()) {
      for (NodeId voter : member.voters()) {
        if (voter.node().text().equals(node)) {
          return member.refresh().thenCompose(done -> handOver(member, voter));
        }
      }
    }
    return Failure.unavailable("group " + group + " cannot be handed to " + node + " from here");
  }

  /** The group takes no entries until its next leader has all there are: one that lags may wait. */
  private static CompletableFuture<Bytes> handOver(GroupMember member, NodeId heir) {
    return member.matchIndex(heir) < member.commitIndex()
        ? Failure.unavailable(heir + " lags behind in group " + member.group().id())
        : member.handOver(heir).thenApply(done -> Bytes.EMPTY);
  }
}
