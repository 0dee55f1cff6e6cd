package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Checks that one fault stays one fault. Two of five nodes fail, so that some shards lose their
 * majority, while a client with default settings calls all shards. Every call to a shard that keeps
 * its majority must succeed, and the breakers of the other three nodes must stay closed.
 */
final class ShardOutage {
  private static final int NODES = 5;
  private static final int SHARDS = 6;
  private static final List<Bytes> KEYS =
      IntStream.range(0, 60).mapToObj(i -> Bytes.utf8("key-" + i)).toList();
  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);
  private static final int ROUNDS_BEFORE = 25;

  /** Lasts longer than the client's timeout, so that calls to the lost shards reach it. */
  private static final int ROUNDS_DURING = 600;

  private final ClusterDriver cluster;
  private final World world;
  private final SplittableRandom random;
  private final KvClient client;
  private final AsyncKeyspace keyspace;
  private int calls;
  private int pendingHealthyCalls;
  private int failedLostCalls;

  /** Starts a cluster on which some pair of nodes holds the majority of only some shards. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    return ClusterDriver.start(options.nodes(NODES).shards(SHARDS), seed);
  }

  static ShardOutage of(ClusterDriver cluster) {
    return new ShardOutage(cluster, UnaryOperator.identity());
  }

  /** Creates the check. {@code transport} wraps the client's transport. */
  ShardOutage(ClusterDriver cluster, UnaryOperator<ClientTransport> transport) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random().split();
    this.client = cluster.builder(transport.apply(world.network().client())).build();
    this.keyspace = client.keyspace(Kv.DEFAULT_KEYSPACE).async();
  }

  /** Returns the number of calls made, or throws an {@link AssertionError} for a violation. */
  int run() {
    cluster.until("replica placement to settle", cluster::isSettled);
    ShardMap map = cluster.shardMap();
    List<String> victims = new ArrayList<>(shardOf(map, pick(KEYS)).replicas());
    victims.remove(random.nextInt(victims.size()));
    List<Bytes> healthy =
        KEYS.stream().filter(key -> !shardOf(map, key).replicas().containsAll(victims)).toList();
    for (int round = 0; round < ROUNDS_BEFORE + ROUNDS_DURING; round++) {
      if (round == ROUNDS_BEFORE) {
        victims.forEach(this::fail);
      }
      Bytes key = pick(KEYS);
      call(key, healthy.contains(key));
      // A scan needs every shard, so it fails on whichever node it is sent to.
      var _ = keyspace.withTimeout(SHORT_TIMEOUT).scan(Scan.all().limit(1));
      calls += 2;
      cluster.run(INTERVAL);
      checkBreakers(victims);
    }
    cluster.until("the calls to healthy shards to end", () -> pendingHealthyCalls == 0);
    if (healthy.isEmpty() || failedLostCalls == 0) {
      throw new AssertionError("the loss of " + victims + " did not stop only some shards: " + map);
    }
    return calls;
  }

  private static ShardMap.Shard shardOf(ShardMap map, Bytes key) {
    return map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), key);
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void fail(String node) {
    switch (random.nextInt(3)) {
      case 0 -> cluster.kill(node);
      case 1 -> cluster.pause(node);
      default -> cluster.cut(node);
    }
  }

  private void call(Bytes key, boolean isHealthy) {
    boolean isWrite = random.nextBoolean();
    CompletableFuture<?> call = isWrite ? keyspace.put(key, key) : keyspace.get(key);
    pendingHealthyCalls += isHealthy ? 1 : 0;
    var _ =
        call.whenComplete((result, failure) -> {
          pendingHealthyCalls -= isHealthy ? 1 : 0;
          if (failure != null && isHealthy) {
            String what = "a %s of %s failed although its shard has a majority: %s";
            world
                .invariants()
                .broken(what.formatted(isWrite ? "put" : "get", key, failure), failure);
          } else if (failure != null) {
            failedLostCalls++;
          }
        });
  }

  private void checkBreakers(List<String> victims) {
    for (NodeStatus node : client.status().nodes()) {
      String name = world.nameAt(node.endpoint());
      if (node.breaker() != BreakerState.CLOSED && !victims.contains(name)) {
        throw new AssertionError("the circuit breaker of the healthy node " + name + " opened");
      }
    }
  }
}
