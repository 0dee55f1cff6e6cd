package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.simulation.workload.EventualPool;
import dev.quoin.kv.simulation.workload.RandomCalls;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Operations on a simulated cluster that the tests of splits and repairs share. */
public final class ClusterOperations {
  public static final String POOL = "default";
  private static final int MAX_ATTEMPTS = 5;

  private ClusterOperations() {}

  /** Starts a cluster whose nodes rebuild the replicas of a node that is down for three seconds. */
  static ClusterDriver start(int nodes, int shards, UnaryOperator<String> zones) {
    ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(nodes).shards(shards),
            NodeLimits.TIGHT,
            node ->
                new LayoutOptions(zones.apply(node), Duration.ofSeconds(3), Duration.ofSeconds(20)),
            nodes,
            Seeds.next("a simulated cluster"));
    cluster.run(Duration.ofSeconds(1));
    cluster.until("placement to settle", cluster::isSettled);
    return cluster;
  }

  public static ClusterDriver start(int nodes, int shards) {
    return start(nodes, shards, node -> "");
  }

  public static EventualPool createEventualPool(ClusterDriver cluster) {
    World world = cluster.world();
    return new EventualPool(
        cluster,
        history -> new RandomCalls.Surroundings(world.time(), () -> 0, history, world::defect),
        () -> false);
  }

  public static Response call(ClusterDriver cluster, Request request) {
    return cluster.await(cluster.call(request, UnaryOperator.identity()));
  }

  /** Retries as a client does, because the catalog rejects requests while its members change. */
  public static void administer(
      ClusterDriver cluster, Request.Action action, String target, long number) {
    for (int attempt = 1; ; attempt++) {
      try {
        call(cluster, new Request.Administer(action, target, number));
        return;
      } catch (KvException e) {
        if (attempt == MAX_ATTEMPTS
            || e.code() != ErrorCode.UNAVAILABLE
            || e.outcome() != Outcome.NOT_APPLIED) {
          throw e;
        }
        cluster.run(Duration.ofMillis(100));
      }
    }
  }

  public static List<Long> groups(ClusterDriver cluster, String pool) {
    CatalogState.Pool known = cluster.catalog().pools().get(pool);
    return known == null ? List.of() : known.groups();
  }

  /** Returns the names of the nodes that hold a group. */
  public static List<String> holders(ClusterDriver cluster, long group) {
    return Objects.requireNonNull(cluster.catalog().groups().get(group)).replicas().stream()
        .map(id -> new NodeId(id).name())
        .toList();
  }

  public static void split(ClusterDriver cluster) {
    int before = groups(cluster, POOL).size();
    administer(cluster, Request.Action.SPLIT_POOL, POOL, before);
    cluster.until("the cutover", () -> groups(cluster, POOL).size() == 2 * before);
  }

  /** Writes entries whose values name their keys, and returns all entries of the keyspace. */
  public static List<Entry> fill(Keyspace keyspace, int count) {
    for (int i = 0; i < count; i++) {
      keyspace.put(utf8("key-" + i), utf8("value-" + i));
    }
    return entries(keyspace);
  }

  public static List<Entry> entries(Keyspace keyspace) {
    List<Entry> all = new ArrayList<>();
    new ScanIterator(keyspace, Scan.all()).forEachRemaining(all::add);
    return all;
  }

  public static KvException failure(Runnable call) {
    try {
      call.run();
    } catch (KvException e) {
      return e;
    }
    throw new AssertionError("the call succeeded");
  }
}
