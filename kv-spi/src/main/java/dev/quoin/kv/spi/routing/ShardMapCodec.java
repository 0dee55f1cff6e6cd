package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Node;
import dev.quoin.kv.spi.routing.ShardMap.Pool;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The binary encoding of a shard map: a format byte, the cluster ID and the epoch, followed by the
 * nodes, pools and keyspaces, each as a counted list sorted by name. A replica is encoded as an
 * index into the nodes, a leader as an index into the replicas plus one, and a pool as an index
 * into the pools, so a shard takes about six bytes. If any pool has a time, the times of all pools
 * come last.
 */
final class ShardMapCodec {
  private static final int FORMAT = 1;
  private static final int MAX_NAME_BYTES = 64;
  private static final int MAX_HOST_BYTES = 255;
  private static final int MAX_PORT = 65_535;

  private ShardMapCodec() {}

  static Bytes encode(ShardMap map) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).text(map.clusterId()).number(map.epoch());
    List<String> nodes = List.copyOf(map.nodes().keySet());
    List<String> pools = List.copyOf(map.pools().keySet());
    out.number(nodes.size());
    for (Node node : map.nodes().values()) {
      out.text(node.name()).number(node.endpoints().size());
      node.endpoints()
          .forEach((transport, at) -> out.text(transport).text(at.host()).number(at.port()));
    }
    out.number(pools.size());
    for (Pool pool : map.pools().values()) {
      out.text(pool.name()).number(pool.shards().size());
      for (Shard shard : pool.shards()) {
        out.number(shard.group()).number(shard.replicas().size());
        shard.replicas().forEach(replica -> out.number(nodes.indexOf(replica)));
        out.number(shard.leader() == null ? 0 : shard.replicas().indexOf(shard.leader()) + 1);
      }
    }
    out.number(map.keyspaces().size());
    for (KeyspaceRoute keyspace : map.keyspaces().values()) {
      out.text(keyspace.name()).number(keyspace.number()).number(pools.indexOf(keyspace.pool()));
      out.text(keyspace.rule().toString());
      out.number(keyspace.keyLimitBytes()).number(keyspace.valueLimitBytes());
    }
    if (map.pools().values().stream().anyMatch(pool -> pool.time() != 0)) {
      map.pools().values().forEach(pool -> out.number(pool.time()));
    }
    return out.finish();
  }

  static ShardMap decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "shard map");
    in.format(FORMAT);
    String clusterId = in.text("cluster", MAX_NAME_BYTES);
    long epoch = in.number();
    Map<String, Node> nodes = readByName(in, "nodes", ShardMapCodec::node, Node::name);
    List<String> nodeNames = List.copyOf(nodes.keySet());
    Map<String, Pool> pools = readByName(in, "pools", from -> pool(from, nodeNames), Pool::name);
    List<String> poolNames = List.copyOf(pools.keySet());
    Map<String, KeyspaceRoute> keyspaces =
        readByName(in, "keyspaces", from -> keyspace(from, poolNames), KeyspaceRoute::name);
    if (in.remaining() > 0) {
      pools.replaceAll((name, pool) -> new Pool(name, pool.shards(), in.number()));
      if (pools.values().stream().allMatch(pool -> pool.time() == 0)) {
        throw in.malformed("unexpected bytes after the last keyspace");
      }
    }
    in.end();
    try {
      return new ShardMap(clusterId, epoch, nodes, pools, keyspaces);
    } catch (IllegalArgumentException e) {
      throw in.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static Node node(BinaryReader in) {
    String name = name(in);
    int count = in.number("endpoints", 0, in.remaining() / 3);
    Map<String, Endpoint> endpoints = new TreeMap<>();
    @Nullable String last = null;
    for (int i = 0; i < count; i++) {
      String transport = name(in);
      checkOrder(in, last, transport);
      last = transport;
      String host = in.text("host", MAX_HOST_BYTES);
      if (host.isEmpty()) {
        throw in.malformed("a host name is empty");
      }
      endpoints.put(transport, new Endpoint(host, in.number("port", 0, MAX_PORT)));
    }
    return new Node(name, endpoints);
  }

  private static Pool pool(BinaryReader in, List<String> nodes) {
    String name = name(in);
    int count = in.number("shards", 1, Math.max(1, in.remaining() / 3));
    List<Shard> shards = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long group = in.number();
      int size = in.number("replicas", 0, nodes.size());
      List<String> replicas = new ArrayList<>(size);
      for (int r = 0; r < size; r++) {
        replicas.add(nodes.get(in.number("replica", 0, nodes.size() - 1)));
      }
      int leader = in.number("leader", 0, size);
      try {
        shards.add(new Shard(group, replicas, leader == 0 ? null : replicas.get(leader - 1)));
      } catch (IllegalArgumentException e) {
        throw in.malformed(String.valueOf(e.getMessage()));
      }
    }
    return new Pool(name, shards);
  }

  private static KeyspaceRoute keyspace(BinaryReader in, List<String> pools) {
    return new KeyspaceRoute(
        name(in),
        in.number("keyspace", 1, Integer.MAX_VALUE),
        pools.isEmpty() ? "" : pools.get(in.number("pool", 0, pools.size() - 1)),
        RouteRule.parse(in.text("route", MAX_NAME_BYTES)),
        in.number("key limit", 1, Integer.MAX_VALUE),
        in.number("value limit", 1, Integer.MAX_VALUE));
  }

  private static <T> Map<String, T> readByName(
      BinaryReader in, String what, Function<BinaryReader, T> read, Function<T, String> name) {
    // Each element takes at least three bytes, which bounds the count that the input can hold.
    int count = in.number(what, 0, in.remaining() / 3);
    Map<String, T> all = new TreeMap<>();
    @Nullable String last = null;
    for (int i = 0; i < count; i++) {
      T next = read.apply(in);
      checkOrder(in, last, name.apply(next));
      last = name.apply(next);
      all.put(last, next);
    }
    return all;
  }

  private static void checkOrder(BinaryReader in, @Nullable String last, String next) {
    if (last != null && last.compareTo(next) >= 0) {
      throw in.malformed("names are not in ascending order: %s follows %s".formatted(next, last));
    }
  }

  /** Reads a name and validates its syntax. */
  private static String name(BinaryReader in) {
    String name = in.text("name", MAX_NAME_BYTES);
    Names.check("name", name);
    return name;
  }
}
