package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static dev.quoin.kv.simulation.scenario.EventualDrill.holders;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Purges, range deletes and the replacement of a node while one node is down. */
@Tag("simulation")
class EventualCleanupTest {
  private static final Bytes ANY = utf8("any");

  /** Starts nodes with 1 MiB for their indexes, of which a fourth can join later. */
  private static ClusterDriver start(int founders) {
    SimulationOptions options =
        SimulationOptions.defaults()
            .nodes(4)
            .shards(1)
            .settings(Map.of("segment-bytes", "1048576"));
    LayoutOptions layout =
        new LayoutOptions(
            "", founders == 4 ? Duration.ofSeconds(3) : Duration.ofHours(1), Duration.ofSeconds(2));
    ClusterDriver cluster =
        ClusterDriver.start(
            options,
            new NodeLimits(64 << 20, 100_000).withShortGrace(),
            node -> layout,
            founders,
            Seeds.next("a simulated cluster"));
    cluster.setUp(new Request.CreatePool(POOL, PoolMode.EVENTUAL, 1, ""));
    cluster.setUp(new Request.CreateKeyspace(POOL, POOL, RouteRule.single()));
    cluster.nodes().forEach(name -> cluster.node(name).setMemoryAtStart(1 << 20));
    for (String name : cluster.nodes().subList(0, founders)) {
      cluster.kill(name);
      cluster.restart(name);
      cluster.run(Duration.ofSeconds(2));
    }
    return cluster;
  }

  /** Adds 100 keys, which are tombstones unless they are {@code live}. */
  private static void add(Keyspace keyspace, int round, boolean live) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 100; i++) {
      Bytes key = utf8(round + "/" + i);
      var _ = live ? batch.put(key, ANY) : batch.delete(key);
    }
    keyspace.batch(batch.build());
  }

  private static long purged(ClusterDriver cluster) {
    return Replicas.total(cluster, EventualPoolStatus::purgedTombstones);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadNodeIsReplacedAlthoughTheOthersAreFull(boolean ofLiveKeys) {
    try (ClusterDriver cluster = start(3)) {
      Keyspace keyspace = cluster.client().keyspace(POOL);
      cluster.kill("n3");
      assertThatThrownBy(
              () -> {
                for (int round = 0; round < 1000; round++) {
                  add(keyspace, round, ofLiveKeys);
                  cluster.run(Duration.ofMillis(50));
                }
              })
          .isInstanceOfSatisfying(
              KvException.class, full -> assertThat(full.code()).isEqualTo(ErrorCode.NO_SPACE));
      Keyspace strict = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      assertThat(catchThrowableOfType(KvException.class, () -> strict.put(ANY, ANY)).code())
          .isEqualTo(ErrorCode.NO_SPACE);

      cluster.restart("n4");
      cluster.run(Duration.ofSeconds(3));
      cluster.setUp(new Request.ChangeNode("n4", Request.NodeChange.ADD, false));
      cluster.setUp(new Request.ChangeNode("n3", Request.NodeChange.DRAIN, false));
      cluster.poll(
          "n3 to be drained",
          () ->
              cluster.running("n1").catalog().groups().values().stream()
                  .flatMap(group -> group.replicas().stream())
                  .noneMatch(id -> id.startsWith("n3")));
      cluster.setUp(new Request.ChangeNode("n3", Request.NodeChange.REMOVE, false));

      assertThat(holders(cluster)).containsExactlyInAnyOrder("n1", "n2", "n4");
      if (!ofLiveKeys) {
        cluster.poll("the tombstones to be purged", () -> purged(cluster) > 30_000);
        cluster.run(Duration.ofSeconds(2));
        keyspace.put(ANY, ANY);
      }
    }
  }

  @Test
  void tombstonesStopWaitingForAReplacedNodeBeforeAWriteFails() {
    try (ClusterDriver cluster = start(4)) {
      String lost = holders(cluster).get(0);
      cluster.kill(lost);
      cluster.poll("a spare node to take over", () -> !holders(cluster).contains(lost));
      Keyspace keyspace = cluster.client().keyspace(POOL);

      for (int round = 0; round < 240; round++) {
        add(keyspace, round, false);
        keyspace.put(utf8("live/" + round), ANY);
        cluster.run(Duration.ofMillis(200));
      }

      assertThat(purged(cluster)).isPositive();
    }
  }

  @Test
  @Tag("integration")
  void rangeDeletesContinueBeyondTheRememberedOnesAndTheirKeysStayDeleted() {
    try (ClusterDriver cluster = start(3)) {
      Keyspace keyspace = cluster.client().keyspace(POOL);
      keyspace.put(ANY, ANY);
      cluster.run(Duration.ofSeconds(2));
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(3));
      for (int i = 0; i < 4_200; i++) {
        keyspace.deleteRange(KeyRange.prefix(utf8(i + "/")));
      }

      assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(1);

      cluster.restart("n3");
      cluster.poll(
          "n3 to delete the key",
          () ->
              cluster.node("n3").isReady()
                  && EventualDrill.through(cluster, "n3").count(KeyRange.all()) == 0);
      assertThat(keyspace.get(ANY, ReadOptions.of(Consistency.QUORUM))).isEmpty();
    }
  }
}
