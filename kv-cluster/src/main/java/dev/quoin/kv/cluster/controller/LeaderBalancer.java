package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.placement.Leaders;
import dev.quoin.kv.cluster.placement.Leaders.Handover;
import dev.quoin.kv.cluster.placement.Topology;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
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
 * Spreads leadership evenly over the nodes. The catalog's leader asks overloaded nodes to transfer
 * one group at a time, and only after all nodes have been live for a while with no move in
 * progress. Leadership cannot oscillate, because a single node decides and every transfer makes
 * progress toward an even load. Not thread-safe.
 */
final class LeaderBalancer {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Clock clock;
  private final Duration stablePeriod;
  private final PeerNodes peerNodes;
  private final PeerCalls calls;
  private final Replication replication;
  private final NodeId self;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private Map<Long, String> lastSeen = Map.of();
  private long changedNanos;

  /** Starts serving transfer requests. Rebalancing needs {@code stablePeriod} without changes. */
  LeaderBalancer(
      Clock clock,
      Duration stablePeriod,
      PeerNodes peerNodes,
      PeerCalls calls,
      Replication replication,
      NodeId self) {
    this.clock = clock;
    this.stablePeriod = stablePeriod;
    this.peerNodes = peerNodes;
    this.calls = calls;
    this.replication = replication;
    this.self = self;
    this.changedNanos = clock.nanos();
    calls.serve(Kind.TRANSFER_LEADERSHIP, (from, request) -> serve(request));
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
    Map<String, NodeHeartbeat> live = peerNodes.live();
    Map<Long, String> leaders = leaders(live);
    Set<String> eligible = eligible(live);
    if (state.isInMaintenance(self.name())
        || replication.health().values().stream().anyMatch(ReplicaHealth::isSick)) {
      eligible.remove(self.text());
    }
    boolean settled =
        leaders.equals(lastSeen)
            && state.moves().isEmpty()
            && eligible.containsAll(state.usable())
            && haveLeaders(state, leaders);
    if (!settled) {
      lastSeen = leaders;
      changedNanos = clock.nanos();
    } else if (clock.nanos() - changedNanos >= stablePeriod.toNanos()) {
      Map<String, String> zones = new TreeMap<>();
      state.nodes().values().stream()
          .filter(node -> eligible.contains(node.id()))
          .forEach(node -> zones.put(node.id(), node.traits().zone()));
      Handover next = Leaders.next(state.placed(), leaders, new Topology(zones, state::copies));
      String leader = next == null ? null : leaders.get(next.group());
      if (next != null && leader != null) {
        inFlight = requestTransfer(new NodeId(leader), next);
      } else {
        changedNanos = clock.nanos();
      }
    }
  }

  /** Returns whether every Raft group has a leader. Eventual groups never have one. */
  private static boolean haveLeaders(CatalogState state, Map<Long, String> leaders) {
    return state.pools().values().stream()
        .filter(pool -> pool.mode() != PoolMode.EVENTUAL)
        .allMatch(pool -> leaders.keySet().containsAll(pool.groups()));
  }

  private Map<Long, String> leaders(Map<String, NodeHeartbeat> live) {
    Map<Long, Integer> terms = new HashMap<>(replication.leads());
    Map<Long, String> leaders = new TreeMap<>();
    terms.keySet().forEach(group -> leaders.put(group, self.text()));
    for (NodeHeartbeat heartbeat : live.values()) {
      heartbeat
          .leads()
          .forEach((group, term) -> {
            if (term > terms.getOrDefault(group, -1)) {
              terms.put(group, term);
              leaders.put(group, heartbeat.identity().id().text());
            }
          });
    }
    return leaders;
  }

  private Set<String> eligible(Map<String, NodeHeartbeat> live) {
    Set<String> eligible = new TreeSet<>(Set.of(self.text()));
    for (NodeHeartbeat heartbeat : live.values()) {
      if (!heartbeat.leaving() && !heartbeat.hasSickReplica() && heartbeat.identity().isMember()) {
        eligible.add(heartbeat.identity().id().text());
      }
    }
    return eligible;
  }

  private CompletableFuture<?> requestTransfer(NodeId leader, Handover transfer) {
    Bytes request = new BinaryWriter().number(transfer.group()).text(transfer.node()).finish();
    return leader.equals(self)
        ? serve(request)
        : calls.call(
            leader.name(), Kind.TRANSFER_LEADERSHIP, request, clock.nanos() + TIMEOUT.toNanos());
  }

  private CompletableFuture<Bytes> serve(Bytes request) {
    BinaryReader in = new BinaryReader(request, "leadership transfer request");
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
    return Failure.unavailable(
        "cannot transfer leadership of group "
            + group
            + " to "
            + node
            + ": this node is not the leader, or the target is not a voter");
  }

  /** Transfers leadership unless the successor lags: writes would stall until it caught up. */
  private static CompletableFuture<Bytes> handOver(GroupMember member, NodeId successor) {
    return member.matchIndex(successor) < member.commitIndex()
        ? Failure.unavailable(
            "cannot transfer leadership of group "
                + member.id()
                + " to "
                + successor
                + ", whose log is behind")
        : member.consensus().transferLeadership(successor).thenApply(done -> Bytes.EMPTY);
  }
}
