package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static dev.quoin.kv.simulation.scenario.EventualDrill.awaitHealth;
import static dev.quoin.kv.simulation.scenario.EventualDrill.group;
import static dev.quoin.kv.simulation.scenario.EventualDrill.through;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class EventualRepairCostTest {
  private static final Bytes LARGE = Bytes.copyOf(new byte[10_000]);

  private static long repairBytes(ClusterDriver cluster) {
    return Replicas.total(cluster, EventualPoolStatus::repairBytes);
  }

  @Test
  void fullReplicaIsReadyFetchesOnlyDeletesAndCatchesUpOnceItHasRoom() {
    try (ClusterDriver cluster =
        EventualDrill.start(SimulationOptions.defaults(), 1, Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = through(cluster, "n1");
      keyspace.batch(
          Batch.builder().put(utf8("{a}kept"), LARGE).put(utf8("{a}gone"), LARGE).build());
      // After an election without it, n3 would need a copy of the Raft shard, and has no room for
      // one.
      new Operator(cluster).makeLeader("n1");
      cluster.run(Duration.ofSeconds(2));
      cluster.node("n3").resizeDisk(55L << 20);
      cluster.kill("n3");
      keyspace.delete(utf8("{a}gone"));
      for (int i = 0; i < 100; i++) {
        keyspace.put(utf8("missed-" + i), LARGE);
      }

      cluster.restart("n3");
      cluster.poll("the full node to be ready", cluster.node("n3")::isReady);
      cluster.run(Duration.ofSeconds(5));
      assertThat(repairBytes(cluster))
          .as("less than the missed writes")
          .isLessThan(100L * LARGE.length() / 2);
      // A purge changes a replica, so its peers compare it once more.
      cluster.poll(
          "each replica to purge the tombstone",
          () -> Replicas.total(cluster, EventualPoolStatus::purgedTombstones) == 3);
      cluster.run(Duration.ofSeconds(5));
      long settled = repairBytes(cluster);
      cluster.run(Duration.ofSeconds(10));

      assertThat(cluster.running("n3").replicaHealth())
          .containsEntry(group(cluster), ReplicaHealth.FULL);
      assertThat(repairBytes(cluster)).as("nothing while nothing changes").isEqualTo(settled);
      assertThat(countAlone(cluster)).isEqualTo(1);

      cluster.node("n3").resizeDisk(1L << 30);
      awaitHealth(cluster);
      assertThat(countAlone(cluster)).isEqualTo(101);
    }
  }

  @Test
  void writeThatTheFirstFullReplicaHasMissedStaysReadableAndIsBackedUpOnceAllAreFull() {
    try (ClusterDriver cluster =
        EventualDrill.start(SimulationOptions.defaults(), 1, Seeds.next("a simulated cluster"))) {
      Bytes key = utf8("key");
      cluster.node("n3").resizeDisk(55L << 20);
      cluster.run(Duration.ofSeconds(3));
      through(cluster, "n1").put(key, key, PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
      List.of("n1", "n2").forEach(name -> cluster.node(name).resizeDisk(55L << 20));
      cluster.run(Duration.ofSeconds(5));

      assertThat(through(cluster, "n1").count(KeyRange.all())).isEqualTo(1);
      int keyspace = cluster.shardMap().keyspace(POOL).number();
      List<Export.Scanned> exported = new ArrayList<>();
      cluster.thread(
          "backup",
          () ->
              exported.addAll(
                  cluster
                      .running("n3")
                      .export()
                      .scan(group(cluster), keyspace, null, 0, 0)
                      .entries()));
      cluster.join();
      assertThat(exported).extracting(Export.Scanned::key).containsExactly(key);
      cluster.kill("n2");
      cluster.run(Duration.ofSeconds(2));
      assertThat(through(cluster, "n3").get(key, ReadOptions.of(Consistency.QUORUM))).isPresent();
    }
  }

  @Test
  void fullReplicasServeTheReadsWhileAnEmptiedOneCopiesFromThem() {
    try (ClusterDriver cluster =
        EventualDrill.start(SimulationOptions.defaults(), 1, Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = cluster.client().keyspace(POOL);
      IntStream.range(0, 200).forEach(i -> keyspace.put(utf8("key-" + i), LARGE));
      cluster.run(Duration.ofSeconds(3));
      String emptied = Objects.requireNonNull(cluster.running("n1").shard(group(cluster)).leader());
      cluster.nodes().stream()
          .filter(name -> !name.equals(emptied))
          .forEach(name -> cluster.node(name).resizeDisk(55L << 20));
      cluster.kill(emptied);
      cluster.node(emptied).replaceDisk();
      cluster.run(Duration.ofSeconds(1));

      cluster.restart(emptied);

      List<Keyspace> throughEach =
          cluster.nodes().stream().map(name -> through(cluster, name)).toList();
      for (int i = 0; i < 600; i++) {
        assertThat(throughEach.get(i % throughEach.size()).count(KeyRange.all())).isEqualTo(200);
        cluster.run(Duration.ofMillis(1));
      }
    }
  }

  @Test
  @Tag("integration")
  void bothSidesOfAPartitionWriteAndRepairingAHundredOfManyKeysTransfersLittle() {
    SimulationOptions options =
        SimulationOptions.defaults().settings(Map.of("segment-bytes", "4194304"));
    try (ClusterDriver cluster =
        ClusterDriver.start(
            options, new NodeLimits(64 << 20, 100_000), 3, Seeds.next("a simulated cluster"))) {
      cluster.setUp(new Request.CreatePool(POOL, PoolMode.EVENTUAL, 1, ""));
      cluster.setUp(new Request.CreateKeyspace(POOL, POOL, RouteRule.single()));
      awaitHealth(cluster);
      Keyspace majority = through(cluster, "n1");
      for (int first = 0; first < 100_000; first += 1_000) {
        Batch.Builder batch = Batch.builder();
        IntStream.range(first, first + 1_000)
            .forEach(i -> batch.put(utf8("key-" + i), utf8("old")));
        majority.batch(batch.build());
      }
      cluster.run(Duration.ofSeconds(25));

      long before = repairBytes(cluster);
      partitioned(
          cluster,
          () ->
              IntStream.range(0, 100)
                  .forEach(i -> majority.put(utf8("key-" + 997 * i), utf8("new"))));
      long bytes = repairBytes(cluster) - before;
      System.out.println("repair of 100 keys among 100,000: " + bytes + " bytes");
      assertThat(bytes).isBetween(1L, 70_000L);

      Keyspace minority = through(cluster, "n3");
      partitioned(
          cluster,
          () -> {
            for (int i = 0; i < 100; i++) {
              majority.put(utf8("majority-" + i), utf8("new"));
              minority.put(utf8("minority-" + i), utf8("new"));
            }
          });
      assertThat(cluster.nodes())
          .allMatch(name -> through(cluster, name).count(KeyRange.all()) == 100_200);
    }
  }

  private static void partitioned(ClusterDriver cluster, Runnable writes) {
    cluster.cut("n3");
    cluster.run(Duration.ofSeconds(3));
    writes.run();
    cluster.run(Duration.ofSeconds(3));
    cluster.heal();
    cluster.run(Duration.ofSeconds(25));
  }

  private static long countAlone(ClusterDriver cluster) {
    cluster.cut("n3");
    cluster.run(Duration.ofSeconds(2));
    long count = through(cluster, "n3").count(KeyRange.all());
    cluster.heal();
    return count;
  }
}
