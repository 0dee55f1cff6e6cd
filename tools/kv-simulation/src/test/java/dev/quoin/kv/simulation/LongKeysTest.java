package dev.quoin.kv.simulation;

import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.administer;
import static dev.quoin.kv.simulation.ClusterOperations.entries;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.ClusterOperations.groups;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys of 4 KiB that differ only at their end, on a cluster. */
@Tag("simulation")
class LongKeysTest {
  private static final String PATHS = "paths";

  private static Bytes key(int number) {
    return Bytes.utf8("{a}" + "x".repeat(4087) + (100_000 + number));
  }

  private static ClusterDriver start(int shards) {
    ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults().shards(shards), Seeds.next("long keys"));
    cluster.until("placement to settle", cluster::isSettled);
    return cluster;
  }

  private static CompletableFuture<Response> call(SimulatedNode node, Request request) {
    return node.call(request, Duration.ofSeconds(20), UnaryOperator.identity());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatMissedTheRaiseServesExactlyTheKeysThatWereAskedFor(boolean isKilled) {
    try (ClusterDriver cluster = start(3)) {
      cluster.createKeyspace(PATHS, "", RouteRule.whole());
      cluster.run(Duration.ofSeconds(2));
      if (isKilled) {
        cluster.kill("n3");
      } else {
        cluster.cut("n3");
      }
      cluster.run(Duration.ofSeconds(5));
      SimulatedNode other = cluster.node("n1");
      cluster.await(call(other, new Request.RaiseLimits(PATHS, 4096, 0)));
      for (int i = 0; i < 6; i++) {
        cluster.await(call(other, new Request.Put(PATHS, key(i), Bytes.EMPTY, PutOptions.ALWAYS)));
      }

      if (isKilled) {
        cluster.restart("n3");
      }
      SimulatedNode stale = cluster.node("n3");
      assertThat(cluster.running("n3").shardMap().keyspace(PATHS).keyLimitBytes()).isEqualTo(480);
      List<Request> requests =
          List.of(
              new Request.Get(PATHS, key(0), ReadOptions.DEFAULT),
              new Request.Count(PATHS, KeyRange.of(key(0), key(2))),
              new Request.DeleteRange(PATHS, KeyRange.of(key(3), key(5))));
      List<CompletableFuture<Response>> first =
          requests.stream().map(it -> call(stale, it)).toList();
      cluster.heal();
      List<Response> responses = new ArrayList<>();
      for (int i = 0; i < requests.size(); i++) {
        responses.add(retried(cluster, stale, requests.get(i), first.get(i)));
      }

      assertThat(((Response.Found) responses.get(0)).entry()).isNotNull();
      assertThat(responses.subList(1, 3))
          .containsExactly(new Response.Counted(2), new Response.Removed(2, false));
      assertThat(entries(cluster.client().keyspace(PATHS)))
          .extracting(Entry::key)
          .containsExactly(key(0), key(1), key(2), key(5));
    }
  }

  /** A node that is cut off may reject a request as UNAVAILABLE, which a client repeats. */
  private static Response retried(
      ClusterDriver cluster,
      SimulatedNode node,
      Request request,
      CompletableFuture<Response> first) {
    CompletableFuture<Response> attempt = first;
    for (int left = 100; ; left--) {
      try {
        return cluster.await(attempt);
      } catch (KvException e) {
        if (e.code() != ErrorCode.UNAVAILABLE || left == 0) {
          throw e;
        }
        cluster.run(Duration.ofMillis(100));
        attempt = call(node, request);
      }
    }
  }

  @Test
  void theFirstRaiseOfAKeyLimitWaitsForANodeWhoseEngineIsUnknown() {
    try (ClusterDriver cluster = start(1)) {
      cluster.nodes().forEach(cluster::kill);
      cluster.restart("n1");
      cluster.restart("n2");
      cluster.run(Duration.ofSeconds(10));
      Request raise = new Request.RaiseLimits(Kv.DEFAULT_KEYSPACE, 4096, 0);
      assertThat(failure(() -> cluster.await(call(cluster.node("n1"), raise))))
          .hasMessageContaining("node n3 has not reported its engine");

      cluster.restart("n3");
      assertThat(cluster.await(call(cluster.node("n1"), raise)))
          .isInstanceOf(Response.Limited.class);
    }
  }

  @Test
  void aBackupAfterARaiseHasTheKeyspaceWithItsLimits() {
    try (ClusterStack stack = new ClusterStack(Seeds.next("long keys"))) {
      stack.kv().keyspace(PATHS).put(Bytes.utf8("short"), Bytes.EMPTY);
      stack.kv().raiseLimits(PATHS, 4096, 2 << 20);
      stack.kv().keyspace(PATHS).put(key(1), Bytes.EMPTY);

      stack.restore();

      assertThat(entries(stack.kv().keyspace(PATHS)))
          .extracting(Entry::key)
          .containsExactly(Bytes.utf8("short"), key(1));
      assertThat(stack.kv().raiseLimits(PATHS, 0, 0)).isEqualTo(new SizeLimits(4096, 2 << 20));
    }
  }

  @Test
  void anEventualPoolRepairsAndDeletesLongKeys() {
    try (ClusterDriver cluster = start(1)) {
      cluster.setUp(new Request.CreatePool("loose", PoolMode.EVENTUAL, 2, ""));
      cluster.createKeyspace(PATHS, "loose", RouteRule.whole());
      cluster.client().raiseLimits(PATHS, 4096, 0);
      Keyspace paths = cluster.client().keyspace(PATHS);
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(5));
      for (int i = 0; i < 50; i++) {
        paths.put(key(i), Bytes.EMPTY);
      }
      cluster.run(Duration.ofSeconds(2));
      paths.deleteRange(KeyRange.of(key(10), key(40)));
      cluster.restart("n3");

      for (String node : cluster.nodes()) {
        cluster.poll(
            node + " to have the remaining keys",
            () ->
                cluster
                    .await(
                        call(cluster.node(node), new Request.Count(PATHS, KeyRange.all()))
                            .exceptionally(e -> Response.Done.INSTANCE))
                    .equals(new Response.Counted(20)));
      }
    }
  }

  private static void write(Keyspace paths, int first, Expiry expiry) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 200; i++) {
      batch.put(key(first + i), Bytes.EMPTY, expiry);
    }
    paths.batch(batch.build());
  }

  @Test
  void batchesExpiriesAndRangeDeletionsCrossASplit() {
    try (ClusterDriver cluster = start(1)) {
      cluster.createKeyspace(PATHS, "", RouteRule.tag());
      cluster.client().raiseLimits(PATHS, 4096, 0);
      Keyspace paths = cluster.client().keyspace(PATHS);
      write(paths, 0, Expiry.NEVER);

      administer(cluster, Request.Action.SPLIT_POOL, POOL, 1);
      write(paths, 1_000, Expiry.NEVER);
      write(paths, 2_000, Expiry.after(Duration.ofMillis(1)));
      assertThat(paths.deleteRange(KeyRange.of(key(1), key(151)))).isEqualTo(150);
      cluster.until("the cutover", () -> groups(cluster, POOL).size() == 2);

      assertThat(paths.count(KeyRange.all())).isEqualTo(250);
      assertThat(paths.deleteRange(KeyRange.all())).isEqualTo(250);
    }
  }
}
