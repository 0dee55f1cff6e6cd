package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Generates random cluster metadata with edge-case field values. */
final class RandomClusters {
  private static final List<ReplicaStatus.Role> ROLES = List.of(ReplicaStatus.Role.values());

  private final RandomRecords records;

  RandomClusters(RandomRecords records) {
    this.records = records;
  }

  Response.Moved moved() {
    return new Response.Moved(records.positive(), records.maybe(records::text), records.positive());
  }

  ReplicaStatus replica() {
    return new ReplicaStatus(
        records.positive(),
        records.text(),
        records.one(ROLES),
        records.maybe(records::text),
        records.random().nextInt(),
        records.positive(),
        records.positive(),
        records.positive(),
        records.positive(),
        records.positive(),
        records.random().nextBoolean());
  }

  /** Returns a shard map without dangling references. */
  ShardMap map() {
    List<String> nodes = names("n", 4);
    List<String> pools = names("pool.", 3);
    long firstGroup = records.positive() >>> 1;
    return new ShardMap(
        "cluster-" + count(100),
        records.positive(),
        byName(nodes, name -> new ShardMap.Node(name, endpoints())),
        byName(
            pools,
            name -> new ShardMap.Pool(name, shards(nodes, firstGroup + 10L * pools.indexOf(name)))),
        pools.isEmpty() ? Map.of() : byName(names("users_", 3), name -> keyspace(name, pools)));
  }

  private Map<String, Endpoint> endpoints() {
    return names("wire", 3).stream()
        .collect(
            Collectors.toMap(
                Function.identity(), wire -> new Endpoint("host-" + wire, count(65_535))));
  }

  private List<ShardMap.Shard> shards(List<String> nodes, long firstGroup) {
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int i = 0; i <= count(5); i++) {
      List<String> replicas = nodes.stream().filter(node -> count(2) > 0).toList();
      @Nullable String leader =
          replicas.isEmpty() ? null : records.maybe(() -> records.one(replicas));
      shards.add(new ShardMap.Shard(firstGroup + i, replicas, leader));
    }
    return shards;
  }

  private ShardMap.KeyspaceRoute keyspace(String name, List<String> pools) {
    return new ShardMap.KeyspaceRoute(
        name,
        1 + count(1_000_000),
        records.one(pools),
        records.rule(),
        1 + count(480),
        1 + count(16 << 20));
  }

  private <T> Map<String, T> byName(List<String> names, Function<String, T> value) {
    return names.stream().collect(Collectors.toMap(Function.identity(), value));
  }

  private List<String> names(String prefix, int most) {
    return IntStream.range(0, count(most + 1)).mapToObj(i -> prefix + i).toList();
  }

  private int count(int bound) {
    return records.random().nextInt(bound);
  }
}
