package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.consensus.cluster.membership.NodeDirectory;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.eventual.Members;
import dev.quoin.kv.consensus.eventual.PeerDirectory;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Who coordinates the writes of an eventual shard, as this node sees it: of its replicas the first
 * one that is there and lacks nothing. Nobody is asked for that, so two nodes that do not hear each
 * other may both do it. Thread-safe.
 */
public final class EventualRing implements PeerDirectory {
  /** The members of groups under one state of the catalog: every call needs them. */
  private record Placed(long epoch, Map<Long, Collection<String>> members) {}

  private final CatalogView view;
  private final PeerNodes neighbours;
  private final NodeDirectory directory;
  private volatile Placed placed = new Placed(-1, new ConcurrentHashMap<>());
  private volatile LongPredicate behind = group -> false;

  /** What those that are there last said of themselves, by their ids. */
  private volatile Map<String, NodeHeartbeat> present = Map.of();

  public EventualRing(CatalogView view, PeerNodes neighbours, NodeDirectory directory) {
    this.view = view;
    this.neighbours = neighbours;
    this.directory = directory;
  }

  /** Says how to find out whether this node lacks writes of a group. */
  void judge(LongPredicate lacks) {
    behind = lacks;
  }

  /** Looks who is there. Call it every 10 to 50 ms. */
  void look() {
    Map<String, NodeHeartbeat> now = new TreeMap<>();
    neighbours
        .reachable()
        .forEach((name, greeting) -> now.put(greeting.identity().id().text(), greeting));
    present = now;
  }

  /** Returns whether a group needs no leader. */
  public boolean isEventual(long group) {
    CatalogState state = view.state();
    CatalogState.Group known = state.groups().get(group);
    CatalogState.Pool pool = known == null ? null : state.pools().get(known.pool());
    return pool != null && pool.mode() == PoolMode.EVENTUAL;
  }

  /** Returns the name of the node that coordinates, or null if no replica is there. */
  public @Nullable String primary(long group) {
    String first = null;
    for (String id : members(group)) {
      if (isThere(id)) {
        if (!isBehind(id, group)) {
          return Members.name(id);
        }
        first = first == null ? Members.name(id) : first;
      }
    }
    return first;
  }

  private Collection<String> members(long group) {
    CatalogState state = view.state();
    Placed known = placed;
    if (known.epoch() != state.epoch()) {
      known = new Placed(state.epoch(), new ConcurrentHashMap<>());
      placed = known;
    }
    return known.members().computeIfAbsent(group, number -> Members.of(state, number).all());
  }

  /** Returns whether this node lacks writes of a group. */
  public boolean isBehindHere(long group) {
    return behind.test(group);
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
    NodeHeartbeat last = neighbours.heard().get(name);
    return id.equals(self()) || (last != null && last.identity().id().text().equals(id))
        ? name
        : null;
  }

  @Override
  public boolean isThere(String id) {
    return id.equals(self()) || present.containsKey(id);
  }

  @Override
  public boolean isBehind(String id, long group) {
    if (id.equals(self())) {
      return behind.test(group);
    }
    NodeHeartbeat greeting = present.get(id);
    return greeting == null || greeting.leaving() || greeting.learns().containsKey(group);
  }
}
