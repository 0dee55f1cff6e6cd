package dev.quoin.kv.simulation.check;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Inspects the replicas of a simulated cluster. */
public final class Replicas {
  private Replicas() {}

  /** Returns the sum of a statistic of the eventual pools over the running nodes. */
  public static long total(ClusterDriver cluster, ToLongFunction<EventualPoolStatus> statistic) {
    return cluster.nodes().stream()
        .filter(name -> cluster.node(name).isRunning())
        .flatMap(name -> cluster.running(name).eventualStatus().values().stream())
        .mapToLong(statistic)
        .sum();
  }

  public static boolean areEqual(ClusterDriver cluster, String keyspace) {
    ShardMap map = cluster.shardMap();
    ShardMap.KeyspaceRoute route = map.keyspaces().get(keyspace);
    if (route == null) {
      return false;
    }
    ShardMap.Pool pool = map.pools().get(route.pool());
    return pool != null
        && pool.shards().stream().allMatch(shard -> isEqual(cluster, shard, route.number()));
  }

  private static boolean isEqual(ClusterDriver cluster, ShardMap.Shard shard, int keyspace) {
    Set<Response> contents = new HashSet<>();
    for (String name : shard.replicas()) {
      Cluster node = cluster.node(name).cluster();
      if (node == null) {
        return false;
      }
      contents.add(read(cluster, node, shard.group(), keyspace));
    }
    return contents.size() == 1;
  }

  /** Reads a keyspace from one node's local replica. */
  private static Response read(ClusterDriver cluster, Cluster node, long group, int keyspace) {
    long deadline = cluster.world().time().nanos() + Duration.ofHours(1).toNanos();
    return cluster
        .await(
            node.shard(group)
                .read(new Query.ReadPage(keyspace, Scan.all()), Consistency.EVENTUAL, 0, deadline))
        .response();
  }
}
