package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a cluster's layout at one catalog epoch. Clients use it to send each
 * request directly to the right node, and nodes use it to forward requests.
 *
 * <p>A map with a higher epoch supersedes one with a lower epoch. Leaders change without a new
 * epoch, so they are only hints: a node that is not the leader responds with the current one, which
 * {@link #withLeader} records.
 *
 * @param clusterId the ID of the cluster
 * @param epoch a number that increases with every change of nodes, shards, replicas or keyspaces
 * @param nodes the nodes by name
 * @param pools the pools by name
 * @param keyspaces the keyspaces by name
 */
public record ShardMap(
    String clusterId,
    long epoch,
    Map<String, Node> nodes,
    Map<String, Pool> pools,
    Map<String, KeyspaceRoute> keyspaces) {

  /**
   * A member of the cluster.
   *
   * @param name the node's name
   * @param endpoints the node's listening endpoints, by transport name
   */
  public record Node(String name, Map<String, Endpoint> endpoints) {
    /** Creates a node with a sorted, unmodifiable copy of the endpoints. */
    public Node {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /**
   * A shard and its replicas. The shard's index in its pool determines its hash range.
   *
   * @param group the number of the shard's replica group, which is never reused
   * @param replicas the names of the nodes that hold a replica
   * @param leader the last known leader, or null if unknown
   */
  public record Shard(long group, List<String> replicas, @Nullable String leader) {
    /**
     * Creates a shard, throwing {@link IllegalArgumentException} for a negative group, a duplicate
     * replica or a leader that is not a replica.
     */
    public Shard {
      replicas = List.copyOf(replicas);
      if (group < 0) {
        throw new IllegalArgumentException("group: " + group + " (expected: >= 0)");
      }
      if (leader != null && !replicas.contains(leader)) {
        throw new IllegalArgumentException(
            "leader: " + leader + " (expected: one of " + replicas + ")");
      }
      if (Set.copyOf(replicas).size() < replicas.size()) {
        throw new IllegalArgumentException("replicas: " + replicas + " (expected: distinct nodes)");
      }
    }
  }

  /**
   * A set of shards with the same replication mode.
   *
   * @param name the pool's name
   * @param shards the shards, in the order of their hash ranges
   * @param time the responding node's hybrid time (epoch milliseconds shifted left by 16 bits),
   *     with which clients timestamp their writes to an eventual pool; 0 if the pool does not
   *     accept client timestamps or the client did not request the time
   */
  public record Pool(String name, List<Shard> shards, long time) {
    /** Creates a pool without a time, so that the nodes timestamp its writes. */
    public Pool(String name, List<Shard> shards) {
      this(name, shards, 0);
    }

    /** Creates a pool, throwing {@link IllegalArgumentException} if it has no shards. */
    public Pool {
      shards = List.copyOf(shards);
      if (shards.isEmpty()) {
        throw new IllegalArgumentException("pool " + name + " has no shards");
      }
    }
  }

  /**
   * The properties of a keyspace that are needed to validate and route a request.
   *
   * @param name the keyspace's name
   * @param number the keyspace's ID, which is never reused
   * @param pool the name of the pool that stores the keyspace
   * @param rule the rule that extracts the route from a key
   * @param keyLimitBytes the maximum key length
   * @param valueLimitBytes the maximum value length
   */
  public record KeyspaceRoute(
      String name,
      int number,
      String pool,
      RouteRule rule,
      int keyLimitBytes,
      int valueLimitBytes) {
    /** Returns both limits. */
    public SizeLimits limits() {
      return new SizeLimits(keyLimitBytes, valueLimitBytes);
    }

    /** Returns a copy whose limits are at least the given ones. */
    public KeyspaceRoute raisedTo(int keyBytes, int valueBytes) {
      return new KeyspaceRoute(
          name,
          number,
          pool,
          rule,
          Math.max(keyLimitBytes, keyBytes),
          Math.max(valueLimitBytes, valueBytes));
    }
  }

  /**
   * Creates a map with sorted copies of its arguments, throwing {@link IllegalArgumentException}
   * for a duplicate group or a reference to an unknown node or pool.
   */
  public ShardMap {
    nodes = ordered(nodes, Node::name);
    pools = ordered(pools, Pool::name);
    keyspaces = ordered(keyspaces, KeyspaceRoute::name);
    Set<Long> groups = new HashSet<>();
    for (Pool pool : pools.values()) {
      for (Shard shard : pool.shards()) {
        if (!groups.add(shard.group()) || !nodes.keySet().containsAll(shard.replicas())) {
          throw new IllegalArgumentException(
              "pool %s: group %s is a duplicate, or its replicas %s are not all among the nodes %s"
                  .formatted(pool.name(), shard.group(), shard.replicas(), nodes.keySet()));
        }
      }
    }
    for (KeyspaceRoute keyspace : keyspaces.values()) {
      if (!pools.containsKey(keyspace.pool())) {
        throw new IllegalArgumentException(
            "keyspace %s: pool %s (expected: one of %s)"
                .formatted(keyspace.name(), keyspace.pool(), pools.keySet()));
      }
    }
  }

  private static <T> Map<String, T> ordered(Map<String, T> given, Function<T, String> name) {
    given.forEach((key, value) -> {
      if (!key.equals(name.apply(value))) {
        throw new IllegalArgumentException(
            "name: " + name.apply(value) + " (expected: " + key + ")");
      }
    });
    return Collections.unmodifiableSortedMap(new TreeMap<>(given));
  }

  /**
   * Returns the keyspace with the given name.
   *
   * @throws KvException {@code NOT_FOUND} if this map does not contain it
   */
  public KeyspaceRoute keyspace(String name) {
    KeyspaceRoute found = keyspaces.get(name);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "keyspace %s does not exist in the shard map of epoch %s".formatted(name, epoch));
    }
    return found;
  }

  /** Returns the shard that stores a key. The keyspace must belong to this map. */
  public Shard shard(KeyspaceRoute keyspace, Bytes key) {
    return shard(keyspace, keyspace.rule().hash(keyspace.number(), key));
  }

  /**
   * Returns the shards that may hold keys of a range, in hash order: a single shard if the whole
   * range has one route, and otherwise all shards of the pool.
   */
  public List<Shard> shards(KeyspaceRoute keyspace, KeyRange range) {
    Bytes key = keyspace.rule().keyOfRange(range);
    return key == null ? pool(keyspace).shards() : List.of(shard(keyspace, key));
  }

  private Shard shard(KeyspaceRoute keyspace, long hash) {
    List<Shard> shards = pool(keyspace).shards();
    return shards.get(KeyHash.shard(hash, shards.size()));
  }

  private Pool pool(KeyspaceRoute keyspace) {
    Pool pool = pools.get(keyspace.pool());
    if (pool == null) {
      throw new IllegalArgumentException(
          "the keyspace belongs to another shard map: its pool %s is not one of %s"
              .formatted(keyspace.pool(), pools.keySet()));
    }
    return pool;
  }

  /**
   * Returns a copy of this map with {@code node} as the leader of a group. Returns this map if the
   * node is already the leader, or if it holds no replica of the group, in which case the hint
   * comes from a different epoch.
   */
  public ShardMap withLeader(long group, String node) {
    for (Pool pool : pools.values()) {
      for (int i = 0; i < pool.shards().size(); i++) {
        Shard shard = pool.shards().get(i);
        if (shard.group() == group) {
          if (node.equals(shard.leader()) || !shard.replicas().contains(node)) {
            return this;
          }
          List<Shard> shards = new ArrayList<>(pool.shards());
          shards.set(i, new Shard(group, shard.replicas(), node));
          Map<String, Pool> changed = new TreeMap<>(pools);
          changed.put(pool.name(), new Pool(pool.name(), shards, pool.time()));
          return new ShardMap(clusterId, epoch, nodes, changed, keyspaces);
        }
      }
    }
    return this;
  }

  /** Returns the binary encoding. Equal maps have equal encodings. */
  public Bytes encode() {
    return ShardMapCodec.encode(this);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the input is malformed, or {@code
   *     FORMAT_TOO_NEW}
   */
  public static ShardMap decode(Bytes input) {
    return ShardMapCodec.decode(input);
  }

  /** Returns whether the keyspace exists and every shard in the cluster has a known leader. */
  public boolean serves(String keyspace) {
    return keyspaces.containsKey(keyspace)
        && pools.values().stream()
            .flatMap(pool -> pool.shards().stream())
            .noneMatch(shard -> shard.leader() == null);
  }
}
