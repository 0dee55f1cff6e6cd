package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A shard map in the form in which it answers fastest: from a request to the group it is for.
 * Immutable but for what the groups learn.
 */
final class RoutingTable {
  private final String clusterId;
  private final long epoch;
  private final Map<String, Node> nodes;
  private final Map<Long, Group> groups = new HashMap<>();
  private final Map<String, Route> keyspaces = new HashMap<>();

  /** How the keys of a keyspace are spread over the groups of its pool. */
  private record Route(int number, RouteRule rule, List<Group> shards, boolean isEventual) {
    Group at(long hash) {
      return shards.get(KeyHash.shard(hash, shards.size()));
    }

    Group of(Bytes key) {
      return at(rule.hash(number, key));
    }

    /** Returns the one group that holds a range, or null if there may be several. */
    @Nullable Group of(KeyRange range) {
      Bytes prefix = RouteRule.commonPrefix(range);
      return rule.routeOfPrefix(prefix) == null ? null : of(prefix);
    }

    /** Returns the one group that holds some keys, or null if there are several. */
    @Nullable Group of(List<Bytes> keys) {
      Group first = keys.isEmpty() ? null : of(keys.get(0));
      return keys.stream().allMatch(key -> of(key) == first) ? first : null;
    }
  }

  /**
   * Makes the table of a map, and tells its groups what the map says of them.
   *
   * @param nodes the nodes of the map that can be reached by the wire of this client, by name
   * @param group finds or makes the group of a number
   */
  RoutingTable(ShardMap map, Map<String, Node> nodes, LongFunction<Group> group) {
    this.clusterId = map.clusterId();
    this.epoch = map.epoch();
    this.nodes = Map.copyOf(nodes);
    Map<String, List<Group>> pools = new HashMap<>();
    map.pools()
        .forEach(
            (name, pool) ->
                pools.put(name, pool.shards().stream().map(it -> learn(it, group)).toList()));
    map.keyspaces()
        .forEach(
            (name, keyspace) ->
                keyspaces.put(
                    name,
                    new Route(
                        keyspace.number(),
                        keyspace.rule(),
                        pools.getOrDefault(keyspace.pool(), List.of()),
                        Objects.requireNonNull(map.pools().get(keyspace.pool())).time() != 0)));
  }

  private Group learn(ShardMap.Shard shard, LongFunction<Group> known) {
    Group group = known.apply(shard.group());
    List<Node> replicas =
        shard.replicas().stream().filter(nodes::containsKey).map(nodes::get).toList();
    group.become(replicas, shard.leader() == null ? null : nodes.get(shard.leader()));
    groups.put(group.number, group);
    return group;
  }

  /** Returns whether another map is of this cluster and older. */
  boolean isNewerThan(ShardMap map) {
    return clusterId.equals(map.clusterId()) && epoch > map.epoch();
  }

  long epoch() {
    return epoch;
  }

  Map<Long, Group> groups() {
    return groups;
  }

  /** Returns whether there is a keyspace of a name. */
  boolean has(String keyspace) {
    return keyspaces.containsKey(keyspace);
  }

  /** Returns whether a keyspace is in an eventual pool whose writes the client stamps. */
  boolean isEventual(String keyspace) {
    Route route = keyspaces.get(keyspace);
    return route != null && route.isEventual();
  }

  /** Returns the node of a name, or null if there is none that this client can name. */
  @Nullable Node node(String name) {
    return nodes.get(name);
  }

  /**
   * Returns the group that a request is for; null if there may be several, if it is for none, or if
   * this map does not have its keyspace.
   */
  @Nullable Group groupOf(Request request) {
    String keyspace = request.keyspace();
    Route route = keyspace == null ? null : keyspaces.get(keyspace);
    if (route == null) {
      return null;
    }
    Bytes key = request.key();
    KeyRange range = request.range();
    if (key != null) {
      return route.of(key);
    } else if (range != null) {
      return route.of(range);
    }
    return route.of(RequestType.keys(request));
  }
}
