package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.shard.eventual.Members;
import dev.quoin.kv.cluster.shard.eventual.PeerDirectory;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the write coordinator of each eventual shard: the first of its replicas that is live and
 * up to date. The choice is local, so both sides of a partition may have a coordinator.
 * Thread-safe.
 */
public final class EventualRing implements PeerDirectory {
  /** Caches the members of each group for one catalog epoch, since every request needs them. */
  private record MemberCache(long epoch, Map<Long, Collection<String>> members) {}

  private final CatalogView view;
  private final PeerNodes peerNodes;
  private final NodeDirectory directory;
  private volatile MemberCache cache = new MemberCache(-1, new ConcurrentHashMap<>());
  private volatile LongFunction<ReplicaHealth> localHealth = group -> ReplicaHealth.HEALTHY;

  /** The latest heartbeats of the reachable nodes, by node id. */
  private volatile Map<String, NodeHeartbeat> live = Map.of();

  /** By group, the ids of the nodes that had no replica of it when they were last reachable. */
  private final Map<Long, Set<String>> withoutReplica = new ConcurrentHashMap<>();

  public EventualRing(CatalogView view, PeerNodes peerNodes, NodeDirectory directory) {
    this.view = view;
    this.peerNodes = peerNodes;
    this.directory = directory;
  }

  /** Sets the source of the states of the local replicas. */
  void setLocalHealth(LongFunction<ReplicaHealth> source) {
    localHealth = source;
  }

  /** Refreshes the set of reachable nodes. Should be called on each tick of the node. */
  void refresh() {
    Map<String, NodeHeartbeat> now = new TreeMap<>();
    peerNodes
        .reachable()
        .forEach((name, heartbeat) -> now.put(heartbeat.identity().id().text(), heartbeat));
    live = now;
  }

  /** Discards what is known about the former replicas of a group. */
  void forget(long group) {
    withoutReplica.remove(group);
  }

  /** Returns whether a group belongs to an eventual pool. */
  public boolean isEventual(long group) {
    return view.state().isEventual(group);
  }

  /** Returns the name of a group's coordinator, or null if no replica is reachable. */
  public @Nullable String primary(long group) {
    String best = null;
    int bestRank = Integer.MAX_VALUE;
    for (String id : members(group)) {
      ReplicaHealth health = health(id, group);
      if (health == null) {
        continue;
      }
      if (!isBehind(id, group) && !(id.equals(self()) && view.state().isInMaintenance(node()))) {
        return Members.name(id);
      } else if (rank(health) < bestRank) {
        best = Members.name(id);
        bestRank = rank(health);
      }
    }
    return best;
  }

  /**
   * Orders the replicas for a shard without a fit coordinator, the lowest first. A full replica
   * lacks only the writes since it ran full, whereas one that is catching up may be empty.
   */
  private static int rank(ReplicaHealth health) {
    return switch (health) {
      case HEALTHY -> 0; // its node is stopping or in maintenance
      case FULL -> 1;
      case CATCHING_UP, STALLED -> 2;
      case DAMAGED -> 3;
    };
  }

  private Collection<String> members(long group) {
    CatalogState state = view.state();
    MemberCache known = cache;
    if (known.epoch() != state.epoch()) {
      known = new MemberCache(state.epoch(), new ConcurrentHashMap<>());
      cache = known;
    }
    return known.members().computeIfAbsent(group, number -> Members.of(state, number).all());
  }

  /** Returns whether the local replica of a group may be missing writes. */
  private boolean isLocalBehind(long group) {
    return localHealth.apply(group) != ReplicaHealth.HEALTHY;
  }

  /** Returns the names of the reachable nodes whose replicas of a group are healthy. */
  public List<String> healthy(long group) {
    return members(group).stream()
        .filter(id -> health(id, group) == ReplicaHealth.HEALTHY)
        .map(Members::name)
        .toList();
  }

  /**
   * Returns whether another replica of a group is likely to have more writes than the local one.
   */
  public boolean hasBetterReplica(long group) {
    ReplicaHealth own = localHealth.apply(group);
    return own != ReplicaHealth.HEALTHY && (own != ReplicaHealth.FULL || !healthy(group).isEmpty());
  }

  /** Returns the name of this node. */
  public String node() {
    return directory.identity().node();
  }

  @Override
  public String self() {
    return directory.identity().id().text();
  }

  @Override
  public @Nullable String name(String id) {
    String name = Members.name(id);
    NodeHeartbeat last = peerNodes.lastHeartbeats().get(name);
    return id.equals(self()) || (last != null && last.identity().id().text().equals(id))
        ? name
        : null;
  }

  @Override
  public boolean isLive(String id) {
    return id.equals(self()) || live.containsKey(id);
  }

  @Override
  public boolean isBehind(String id, long group) {
    if (id.equals(self())) {
      return isLocalBehind(group);
    }
    NodeHeartbeat heartbeat = live.get(id);
    return heartbeat == null || heartbeat.leaving() || health(id, group) != ReplicaHealth.HEALTHY;
  }

  @Override
  public @Nullable ReplicaHealth health(String id, long group) {
    if (id.equals(self())) {
      return localHealth.apply(group);
    }
    NodeHeartbeat heartbeat = live.get(id);
    if (heartbeat == null) {
      return null;
    }
    // A heartbeat lists only unhealthy replicas, so one from before the node joined proves nothing.
    CatalogState state = view.state();
    NodeId member = heartbeat.epoch() < state.epoch() ? state.member(group, id) : null;
    return member != null && heartbeat.epoch() < member.joined()
        ? ReplicaHealth.CATCHING_UP
        : health(heartbeat, group);
  }

  private static ReplicaHealth health(NodeHeartbeat heartbeat, long group) {
    return heartbeat.health().getOrDefault(group, ReplicaHealth.HEALTHY);
  }

  @Override
  public boolean mayAwaitHandoff(long group) {
    CatalogState state = view.state();
    Collection<String> members = members(group);
    Set<String> cleared =
        withoutReplica.computeIfAbsent(group, first -> ConcurrentHashMap.newKeySet());
    boolean mayAwait = false;
    for (CatalogState.Node node : state.nodes().values()) {
      NodeHeartbeat heartbeat = live.get(node.id());
      if (members.contains(node.id()) || !node.isMember()) {
        cleared.remove(node.id());
        mayAwait |= node.isMember() && !isLive(node.id());
        continue;
      }
      if (heartbeat != null && health(heartbeat, group) != ReplicaHealth.HEALTHY) {
        cleared.remove(node.id());
      } else if (heartbeat != null && heartbeat.epoch() >= state.epoch()) {
        // A node reports a replica that has left as catching up, once it knows that.
        cleared.add(node.id());
      }
      mayAwait |= !cleared.contains(node.id());
    }
    return mayAwait;
  }
}
