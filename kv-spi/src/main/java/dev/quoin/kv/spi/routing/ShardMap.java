package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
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
 * Where everything in a cluster lives, as of an epoch of its catalog: what a client keeps in order
 * to ask the right node at once, and a node to send on what belongs elsewhere. Immutable.
 *
 * <p>Of two maps the one of the greater epoch is right. Who leads a group changes without an epoch
 * and is therefore a hint: a node that is asked and does not lead names the one that does, {@link
 * #withLeader} puts it in.
 *
 * @param clusterId the cluster
 * @param epoch grows with every change of nodes, shards, replicas or keyspaces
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
   * A node.
   *
   * @param name its name in the cluster
   * @param endpoints where it listens, by the name of the wire
   */
  public record Node(String name, Map<String, Endpoint> endpoints) {
    /** Keeps an ordered copy. */
    public Node {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /**
   * A shard: the range of hashes that is told by its place in the pool, and who holds it.
   *
   * @param group the number of its group, never used again for another one
   * @param replicas the names of the nodes that hold it
   * @param leader which of them is thought to lead the group, or null
   */
  public record Shard(long group, List<String> replicas, @Nullable String leader) {
    /** Keeps a copy; refuses a leader that is no replica, or one node as two replicas. */
    public Shard {
      replicas = List.copyOf(replicas);
      if (group < 0) {
        throw new IllegalArgumentException("group: " + group + " (expected: >= 0)");
      }
      if (leader != null && !replicas.contains(leader)) {
        throw new IllegalArgumentException(
            "leader: " + leader + " (expected: of " + replicas + ")");
      }
      if (Set.copyOf(replicas).size() < replicas.size()) {
        throw new IllegalArgumentException("replicas: " + replicas + " (expected: distinct)");
      }
    }
  }

  /**
   * A pool.
   *
   * @param name its name
   * @param shards its shards, in the order of their ranges of hashes
   * @param time for an eventual pool whose writes the client may stamp, the answering node's time
   *     as hybrid time: milliseconds since 1970 shifted left by 16 bits. Otherwise, or if the
   *     client did not ask, 0
   */
  public record Pool(String name, List<Shard> shards, long time) {
    /** Creates a pool whose writes the nodes stamp. */
    public Pool(String name, List<Shard> shards) {
      this(name, shards, 0);
    }

    /** Keeps a copy; refuses a pool without shards. */
    public Pool {
      shards = List.copyOf(shards);
      if (shards.isEmpty()) {
        throw new IllegalArgumentException("pool " + name + ": no shards (expected: >= 1)");
      }
    }
  }

  /**
   * A keyspace, as far as a request needs to know it.
   *
   * @param name its name
   * @param number its number, never used again for another one
   * @param pool the name of its pool
   * @param rule which part of a key is its route
   * @param keyLimitBytes the longest key
   * @param valueLimitBytes the longest value
   */
  public record KeyspaceRoute(
      String name,
      int number,
      String pool,
      RouteRule rule,
      int keyLimitBytes,
      int valueLimitBytes) {}

  /** Keeps ordered copies; refuses what refers to something that is not there. */
  public ShardMap {
    nodes = ordered(nodes, Node::name);
    pools = ordered(pools, Pool::name);
    keyspaces = ordered(keyspaces, KeyspaceRoute::name);
    Set<Long> groups = new HashSet<>();
    for (Pool pool : pools.values()) {
      for (Shard shard : pool.shards()) {
        if (!groups.add(shard.group()) || !nodes.keySet().containsAll(shard.replicas())) {
          throw new IllegalArgumentException(
              "pool %s, group %s, replicas %s (expected: another group, nodes of %s)"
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
    given.forEach(
        (key, value) -> {
          if (!key.equals(name.apply(value))) {
            throw new IllegalArgumentException(
                "name: " + name.apply(value) + " (expected: " + key + ")");
          }
        });
    return Collections.unmodifiableSortedMap(new TreeMap<>(given));
  }

  /**
   * Returns a keyspace.
   *
   * @throws KvException NOT_FOUND if there is none of this name, in this epoch
   */
  public KeyspaceRoute keyspace(String name) {
    KeyspaceRoute found = keyspaces.get(name);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "keyspace: %s (expected: one that was created; epoch %s)".formatted(name, epoch));
    }
    return found;
  }

  /** Returns the shard in which a key of a keyspace of this map lives. */
  public Shard shard(KeyspaceRoute keyspace, Bytes key) {
    return shard(keyspace, keyspace.rule().hash(keyspace.number(), key));
  }

  /**
   * Returns the shards that may hold keys of a range, in the order of their hashes: one, if all
   * keys of the range are of one route, or else all of the pool.
   */
  public List<Shard> shards(KeyspaceRoute keyspace, KeyRange range) {
    RouteRule rule = keyspace.rule();
    Bytes prefix = RouteRule.commonPrefix(range);
    return rule.routeOfPrefix(prefix) == null
        ? pool(keyspace).shards()
        : List.of(shard(keyspace, rule.hash(keyspace.number(), prefix)));
  }

  private Shard shard(KeyspaceRoute keyspace, long hash) {
    List<Shard> shards = pool(keyspace).shards();
    return shards.get(KeyHash.shard(hash, shards.size()));
  }

  private Pool pool(KeyspaceRoute keyspace) {
    Pool pool = pools.get(keyspace.pool());
    if (pool == null) {
      throw new IllegalArgumentException(
          "keyspace of another map: its pool %s (expected: one of %s)"
              .formatted(keyspace.pool(), pools.keySet()));
    }
    return pool;
  }

  /**
   * Returns the same map in which a node is thought to lead a group. This map itself, if it says so
   * already or the node holds no replica of the group: a hint from another epoch is not worth more.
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

  /** Returns the binary form, which is the same for equal maps. */
  public Bytes encode() {
    return ShardMapCodec.encode(this);
  }

  /**
   * Returns the map of a binary form.
   *
   * @throws KvException INVALID_ARGUMENT with the place if it is not one, FORMAT_TOO_NEW
   */
  public static ShardMap decode(Bytes input) {
    return ShardMapCodec.decode(input);
  }

  /** Returns whether there is a keyspace of this name, and a known leader of every shard. */
  public boolean serves(String keyspace) {
    return keyspaces.containsKey(keyspace)
        && pools.values().stream()
            .flatMap(pool -> pool.shards().stream())
            .noneMatch(shard -> shard.leader() == null);
  }
}
