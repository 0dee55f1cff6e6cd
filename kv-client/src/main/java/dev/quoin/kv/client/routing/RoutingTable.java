package dev.quoin.kv.client.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A shard map indexed to find the group of a request. Immutable, except for the groups. */
final class RoutingTable {
  private static final long CATALOG_GROUP = 0;

  private final String clusterId;
  private final long history;
  private final long epoch;
  private final boolean lacksLeaders;
  private final Map<String, Node> nodes;
  private final Map<Long, ReplicaGroup> groups = new HashMap<>();
  private final Map<String, Route> keyspaces = new HashMap<>();

  /** The mapping from a keyspace's keys to the groups of its pool. */
  private record Route(int number, RouteRule rule, List<ReplicaGroup> shards, boolean isEventual) {
    ReplicaGroup at(long hash) {
      return shards.get(KeyHash.shard(hash, shards.size()));
    }

    ReplicaGroup of(Bytes key) {
      return at(rule.hash(number, key));
    }

    /** Returns the group that holds the whole range, or null if the range may span groups. */
    @Nullable ReplicaGroup of(KeyRange range) {
      Bytes key = rule.keyOfRange(range);
      return key == null ? null : of(key);
    }

    /** Returns the group that holds all the keys, or null if there is no single such group. */
    @Nullable ReplicaGroup of(List<Bytes> keys) {
      ReplicaGroup first = keys.isEmpty() ? null : of(keys.get(0));
      return keys.stream().allMatch(key -> of(key) == first) ? first : null;
    }
  }

  /**
   * Builds the table and updates the groups from the map.
   *
   * @param nodes the map's nodes that have an endpoint for the client's transport, by name
   * @param group returns the group with a given number, creating it if necessary
   */
  RoutingTable(ShardMap map, Map<String, Node> nodes, LongFunction<ReplicaGroup> group) {
    this.clusterId = map.clusterId();
    this.history = ReadToken.historyOf(clusterId);
    this.epoch = map.epoch();
    this.lacksLeaders =
        map.pools().values().stream()
            .flatMap(pool -> pool.shards().stream())
            .anyMatch(shard -> shard.leader() == null);
    this.nodes = Map.copyOf(nodes);
    Map<String, List<ReplicaGroup>> pools = new HashMap<>();
    map.pools()
        .forEach((name, pool) ->
            pools.put(name, pool.shards().stream().map(it -> updateGroup(it, group)).toList()));
    map.keyspaces()
        .forEach((name, keyspace) ->
            keyspaces.put(
                name,
                new Route(
                    keyspace.number(),
                    keyspace.rule(),
                    pools.getOrDefault(keyspace.pool(), List.of()),
                    Objects.requireNonNull(map.pools().get(keyspace.pool())).time() != 0)));
  }

  private ReplicaGroup updateGroup(ShardMap.Shard shard, LongFunction<ReplicaGroup> known) {
    ReplicaGroup group = known.apply(shard.group());
    List<Node> replicas =
        shard.replicas().stream().filter(nodes::containsKey).map(nodes::get).toList();
    group.update(replicas, shard.leader() == null ? null : nodes.get(shard.leader()));
    group.reportLeader(shard.leader() != null);
    groups.put(group.number, group);
    return group;
  }

  /** Returns whether {@code map} is an older map of the same cluster. */
  boolean isNewerThan(ShardMap map) {
    return clusterId.equals(map.clusterId()) && epoch > map.epoch();
  }

  /** Returns the number by which read tokens name the cluster. */
  long history() {
    return history;
  }

  /** Returns the groups that may hold a keyspace. */
  Collection<Long> groupsOf(@Nullable String keyspace) {
    Route route = keyspace == null ? null : keyspaces.get(keyspace);
    return route == null
        ? groups.keySet()
        : route.shards().stream().map(group -> group.number).toList();
  }

  /** Returns the outages of the Raft groups that may serve a request, if each has one. */
  List<Outage> outagesOf(Request request) {
    if (!lacksLeaders || request.keyspace() == null) {
      return List.of();
    }
    Route route = keyspaces.get(request.keyspace());
    if (route == null) {
      // Only the catalog can create the keyspace, or confirm that it does not exist.
      return Optional.ofNullable(groups.get(CATALOG_GROUP)).map(ReplicaGroup::outage).stream()
          .toList();
    } else if (route.isEventual()) {
      return List.of();
    }
    ReplicaGroup only = groupOf(request);
    List<Outage> outages = new ArrayList<>();
    for (ReplicaGroup group : only == null ? route.shards() : List.of(only)) {
      Outage outage = group.outage();
      if (outage == null) {
        return List.of();
      }
      outages.add(outage);
    }
    return outages;
  }

  long epoch() {
    return epoch;
  }

  Map<Long, ReplicaGroup> groups() {
    return groups;
  }

  boolean has(String keyspace) {
    return keyspaces.containsKey(keyspace);
  }

  /** Returns whether a keyspace is in an eventual pool whose writes the client stamps. */
  boolean isEventual(String keyspace) {
    Route route = keyspaces.get(keyspace);
    return route != null && route.isEventual();
  }

  /** Returns the one group that holds all ranges of a snapshot, or else null. */
  @Nullable ReplicaGroup groupOfAllParts(Request.OpenSnapshot open) {
    ReplicaGroup only = null;
    for (Request.OpenSnapshot.Part part : open.parts()) {
      Route route = keyspaces.get(part.keyspace());
      ReplicaGroup group = route == null ? null : route.of(part.range());
      if (group == null || (only != null && group != only)) {
        return null;
      }
      only = group;
    }
    return only;
  }

  /** Returns the named node, or null if it is unknown or lacks the client's transport. */
  @Nullable Node node(String name) {
    return nodes.get(name);
  }

  /**
   * Returns the group that serves a request. Returns null if the request may span groups, needs no
   * group, or names a keyspace that is not in the map.
   */
  @Nullable ReplicaGroup groupOf(Request request) {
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
    } else if (request instanceof Request.Transact transact
        && transact.checks().get(0) instanceof Check.RangeUnchanged first) {
      return route.of(first.range());
    }
    return route.of(request.keys());
  }
}
