package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.administer;
import static dev.quoin.kv.simulation.ClusterOperations.call;
import static dev.quoin.kv.simulation.ClusterOperations.entries;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static dev.quoin.kv.simulation.ClusterOperations.groups;
import static dev.quoin.kv.simulation.ClusterOperations.holders;
import static dev.quoin.kv.simulation.ClusterOperations.split;
import static dev.quoin.kv.simulation.ClusterOperations.start;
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
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class RepairTest {
  private static Keyspace keyspace(ClusterDriver cluster) {
    return cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
  }

  private static boolean allGroupsSatisfy(ClusterDriver cluster, Predicate<List<String>> holds) {
    return cluster.catalog().moves().isEmpty()
        && cluster.catalog().groups().keySet().stream()
            .allMatch(group -> holds.test(holders(cluster, group)));
  }

  private static String zone(String node) {
    return "zone-" + Integer.parseInt(node.substring(1)) % 3;
  }

  @Test
  void replicasOfALostNodeAreRebuiltAndMoveBackWhenItReturns() {
    try (ClusterDriver cluster = start(5, 6)) {
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 2, ""));
      List<Entry> before = fill(keyspace(cluster), 50);
      cluster.kill("n1");
      cluster.run(Duration.ofSeconds(2));
      assertThat(cluster.catalog().moves()).as("moves before the delay").isEmpty();
      cluster.until(
          "three replicas without n1",
          () -> allGroupsSatisfy(cluster, nodes -> nodes.size() == 3 && !nodes.contains("n1")));
      cluster.kill("n2");
      assertThat(entries(keyspace(cluster))).isEqualTo(before);
      cluster.restart("n1");
      cluster.restart("n2");
      cluster.until("the cluster to settle", cluster::isSettled);
      assertThat(allGroupsSatisfy(cluster, nodes -> !nodes.contains("n1"))).isFalse();
    }
  }

  private static String spare(ClusterDriver cluster) {
    return cluster.nodes().stream()
        .filter(node -> !holders(cluster, 1).contains(node))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void shardServesAndItsRepairCanBeCancelledWhileTheNewReplicaHasNoRoom() {
    try (ClusterDriver cluster = start(4, 1)) {
      Keyspace keyspace = keyspace(cluster);
      fill(keyspace, 300);
      String spare = spare(cluster);
      List<String> holders = holders(cluster, 1);
      // Less than a snapshot transfer leaves free.
      cluster.node(spare).fillDisk(60 << 20);
      cluster.kill(
          holders.stream().min(Comparator.comparing(holders(cluster, 0)::contains)).orElseThrow());
      cluster.until("the repair", () -> cluster.catalog().moves().containsKey(1L));
      cluster.run(Duration.ofSeconds(10));
      assertThat(holders(cluster, 1)).isEqualTo(holders);
      assertThat(fill(keyspace, 310)).hasSize(310);
      administer(cluster, Action.CANCEL_MOVE, "", 1);
      cluster.until("the move to end", () -> !cluster.catalog().moves().containsKey(1L));
      assertThat(holders(cluster, 1)).isEqualTo(holders);
      assertThat(fill(keyspace, 320)).hasSize(320);
    }
  }

  @Test
  void shardServesIfTheSuccessorOfADeadReplicaFailsRightAfterItsPromotion() {
    try (ClusterDriver cluster = start(6, 1)) {
      Keyspace keyspace = keyspace(cluster);
      fill(keyspace, 10);
      cluster.kill(
          holders(cluster, 1).stream()
              .min(Comparator.comparing(holders(cluster, 0)::contains))
              .orElseThrow());
      cluster.until("the promotion", () -> holders(cluster, 1).size() == 4);
      cluster.kill(holders(cluster, 1).get(3));
      assertThat(fill(keyspace, 20)).hasSize(20);
    }
  }

  @Test
  void liveReplicaIsNotMovedForBalanceWhileAnotherOfItsGroupIsDown() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(4).shards(6),
            NodeLimits.TIGHT,
            3,
            Seeds.next("a simulated cluster"))) {
      cluster.restart("n4");
      cluster.until("n4 to register", () -> cluster.catalog().nodes().containsKey("n4"));
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(2));
      cluster.await(
          cluster.node("n1").change(new CatalogCommand.AdmitNode("n4"), Duration.ofSeconds(5)));
      cluster.run(Duration.ofSeconds(10));
      assertThat(allGroupsSatisfy(cluster, nodes -> nodes.containsAll(List.of("n1", "n2"))))
          .isTrue();
      cluster.restart("n3");
      cluster.until("the cluster to settle", cluster::isSettled);
    }
  }

  @Test
  void eventualShardsOfALostNodeAreRebuiltWithoutWaitingForIt() {
    try (ClusterDriver cluster = start(4, 1)) {
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 8, ""));
      cluster.until("placement to settle", cluster::isSettled);
      long began = cluster.world().time().nanos();
      cluster.kill("n1");
      cluster.until("the repair", () -> allGroupsSatisfy(cluster, nodes -> !nodes.contains("n1")));
      assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
          .isLessThan(Duration.ofSeconds(20));
    }
  }

  @Test
  void deadNodeStaysInItsReplicaGroupsIfNoSpareNodeCanReplaceIt() {
    try (ClusterDriver cluster = start(5, 2)) {
      call(cluster, new Request.CreatePool("five", PoolMode.RAFT, 2, "", 5));
      call(cluster, new Request.CreateKeyspace("safe", "five", RouteRule.whole()));
      cluster.until(
          "the catalog to grow", () -> cluster.isSettled() && holders(cluster, 0).size() == 5);
      Keyspace safe = cluster.client().keyspace("safe");
      List<Entry> before = fill(safe, 10);
      cluster.kill("n1");
      cluster.kill("n2");
      cluster.run(Duration.ofSeconds(20));
      assertThat(groups(cluster, "five")).allMatch(group -> holders(cluster, group).size() == 5);
      assertThat(entries(safe)).isEqualTo(before);
      assertThat(fill(safe, 20)).hasSize(20);
    }
  }

  @Test
  void creatingAPoolWithFiveReplicasFailsWithTooFewNodesOrWithoutRaft() {
    try (ClusterDriver cluster = start(3, 1)) {
      assertThat(failure(() -> call(cluster, new Request.CreatePool("p", PoolMode.RAFT, 1, "", 5))))
          .hasMessageContaining("add nodes");
      assertThat(
              failure(() -> call(cluster, new Request.CreatePool("p", PoolMode.EVENTUAL, 1, "", 5)))
                  .code())
          .isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(
              failure(() -> call(cluster, new Request.CreatePool("p", PoolMode.RAFT, 1, "", 4)))
                  .code())
          .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
  }

  @Test
  void writesSucceedWithinThreeSecondsAfterAnAvailabilityZoneIsLost() {
    try (ClusterDriver cluster = start(6, 6, RepairTest::zone)) {
      split(cluster);
      cluster.until("the cluster to settle", cluster::isSettled);
      assertThat(
              allGroupsSatisfy(
                  cluster, nodes -> nodes.stream().map(RepairTest::zone).distinct().count() == 3))
          .isTrue();
      assertThat(cluster.catalog().crowdedGroups()).isEmpty();
      Keyspace keyspace = keyspace(cluster);
      fill(keyspace, 100);
      long began = cluster.world().time().nanos();
      cluster.kill("n1");
      cluster.kill("n4");
      fill(keyspace, 100);
      assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
          .isLessThan(Duration.ofSeconds(3));
      cluster.until(
          "the repair",
          () -> allGroupsSatisfy(cluster, nodes -> !nodes.contains("n1") && !nodes.contains("n4")));
      assertThat(cluster.catalog().crowdedGroups()).hasSize(13);
    }
  }

  @Test
  void shardWithoutAMajorityIsRecoveredFromItsSurvivingReplica() {
    try (ClusterDriver cluster = start(6, 6)) {
      List<String> catalog = holders(cluster, 0);
      long group =
          groups(cluster, POOL).stream()
              .filter(
                  each -> holders(cluster, each).stream().filter(catalog::contains).count() <= 2)
              .findFirst()
              .orElseThrow();
      List<String> nodes =
          holders(cluster, group).stream().sorted(Comparator.comparing(catalog::contains)).toList();
      Keyspace keyspace = keyspace(cluster);
      List<Entry> before = fill(keyspace, 100);
      assertThat(failure(() -> administer(cluster, Action.RECOVER_GROUP, nodes.get(2), group)))
          .hasMessageContaining("has a majority");
      cluster.run(Duration.ofSeconds(1));
      cluster.kill(nodes.get(0));
      cluster.kill(nodes.get(1));
      cluster.run(Duration.ofSeconds(2));
      for (long each : groups(cluster, POOL)) {
        List<String> left =
            holders(cluster, each).stream().filter(node -> cluster.node(node).isRunning()).toList();
        if (left.size() == 1) {
          administer(cluster, Action.RECOVER_GROUP, left.get(0), each);
        }
      }
      cluster.losePower(nodes.get(2));
      cluster.restart(nodes.get(2));
      cluster.until(
          "three replicas again",
          () ->
              allGroupsSatisfy(
                  cluster,
                  all ->
                      all.size() == 3
                          && all.stream().allMatch(node -> cluster.node(node).isRunning())));
      assertThat(groups(cluster, POOL)).hasSize(6).doesNotContain(group);
      assertThat(entries(keyspace)).isEqualTo(before);
      List<Entry> after = fill(keyspace, 120);
      cluster.restart(nodes.get(0));
      cluster.restart(nodes.get(1));
      cluster.until("the cluster to settle", cluster::isSettled);
      split(cluster);
      assertThat(entries(keyspace)).isEqualTo(after);
    }
  }

  @ParameterizedTest
  @EnumSource(PoolMode.class)
  void shardWithoutASurvivorIsRecreatedEmptyWithGreaterVersions(PoolMode mode) {
    try (ClusterDriver cluster = start(6, 1)) {
      call(cluster, new Request.CreatePool("p", mode, 4, ""));
      call(cluster, new Request.CreateKeyspace("k", "p", RouteRule.whole()));
      cluster.until("placement to settle", cluster::isSettled);
      if (mode == PoolMode.RAFT) {
        // The children of a split have high log indexes.
        administer(cluster, Action.SPLIT_POOL, "p", 4);
        cluster.until("the split", () -> groups(cluster, "p").size() == 8 && cluster.isSettled());
      }
      List<String> catalog = holders(cluster, 0);
      long group =
          groups(cluster, "p").stream()
              .filter(each -> holders(cluster, each).stream().filter(catalog::contains).count() < 2)
              .findFirst()
              .orElseThrow();
      Keyspace keyspace = cluster.client().keyspace("k");
      ShardMap map = cluster.shardMap();
      Entry lost =
          fill(keyspace, 50).stream()
              .filter(entry -> map.shard(map.keyspace("k"), entry.key()).group() == group)
              .findFirst()
              .orElseThrow();
      Runnable recreate =
          () -> administer(cluster, Action.RECOVER_GROUP, Request.Administer.NO_SURVIVOR, group);
      assertThat(failure(recreate)).hasMessageContaining("still has a replica");
      List<String> nodes = holders(cluster, group);
      nodes.forEach(cluster::kill);
      cluster.run(Duration.ofSeconds(2));
      recreate.run();
      assertThat(keyspace.get(lost.key())).isEmpty();
      assertThat(keyspace.put(lost.key(), utf8("new"))).isGreaterThan(lost.version());
      nodes.forEach(cluster::restart);
      cluster.until("the cluster to settle", cluster::isSettled);
      assertThat(allGroupsSatisfy(cluster, all -> all.size() == 3)).isTrue();
      assertThat(keyspace.get(lost.key()).orElseThrow().value()).isEqualTo(utf8("new"));
    }
  }

  @Test
  void cancelledReplicaMoveIsNotRetriedUntilAnAdministratorResumesMoves() {
    try (ClusterDriver cluster = start(4, 1)) {
      String target = spare(cluster);
      String source = holders(cluster, 1).get(0);
      assertThat(failure(() -> administer(cluster, Action.CANCEL_MOVE, "", 1)))
          .hasMessageContaining("no replica of group 1 is moving");
      cluster.node(target).slowSyncs(Duration.ofMillis(400).toNanos());
      var _ =
          cluster.call(
              new Request.ChangeNode(source, Request.NodeChange.DRAIN, false),
              UnaryOperator.identity());
      cluster.until("the move", () -> cluster.catalog().moves().containsKey(1L));
      cluster.await(
          cluster
              .node(holders(cluster, 1).get(1))
              .change(new CatalogCommand.CancelMove(1), Duration.ofSeconds(5)));
      cluster.run(Duration.ofSeconds(10));
      assertThat(cluster.catalog().moves()).isEmpty();
      assertThat(holders(cluster, 1)).contains(source).doesNotContain(target);
      cluster.node(target).slowSyncs(0);
      administer(cluster, Action.RESUME_MOVES, "", 0);
      cluster.until("the drain", () -> !holders(cluster, 1).contains(source));
    }
  }

  @Test
  void nodeInMaintenanceLeadsNoShard() {
    try (ClusterDriver cluster = start(3, 6)) {
      Supplier<Long> led =
          () ->
              cluster.shardMap().pools().values().stream()
                  .flatMap(pool -> pool.shards().stream())
                  .filter(shard -> "n1".equals(shard.leader()))
                  .count();
      cluster.until("n1 to lead", () -> led.get() > 0);
      administer(cluster, Action.BEGIN_MAINTENANCE, "n1", 0);
      cluster.run(Duration.ofSeconds(30));
      assertThat(led.get()).isZero();
      administer(cluster, Action.END_MAINTENANCE, "n1", 0);
      cluster.until("n1 to lead again", () -> led.get() >= 2);
    }
  }

  @Test
  void keyspaceOverItsQuotaRejectsOnlyItsOwnWrites() {
    try (ClusterDriver cluster = start(3, 2)) {
      call(cluster, new Request.CreatePool("fast", PoolMode.EVENTUAL, 2, ""));
      for (String pool : List.of(POOL, "fast")) {
        call(cluster, new Request.CreateKeyspace("in-" + pool, pool, RouteRule.whole()));
        Keyspace limited = cluster.client().keyspace("in-" + pool);
        administer(cluster, Action.SET_QUOTA, limited.name(), 20_000);
        Bytes value = Bytes.copyOf(new byte[1_000]);
        for (int i = 0; i < 40; i++) {
          limited.put(utf8("same"), value);
          cluster.run(Duration.ofMillis(100));
        }
        AtomicInteger written = new AtomicInteger();
        KvException full =
            failure(() -> {
              while (written.get() < 100) {
                limited.put(utf8("key-" + written.getAndIncrement()), value);
                cluster.run(Duration.ofMillis(100));
              }
            });
        assertThat(full.code()).isEqualTo(ErrorCode.NO_SPACE);
        assertThat(full).hasMessageContaining("quota of 20000 bytes");
        assertThat(written.get()).isBetween(19, 40);
        assertThat(limited.get(utf8("same"))).isPresent();
        keyspace(cluster).put(utf8("elsewhere"), value);
        if (pool.equals(POOL)) {
          cluster.run(Duration.ofSeconds(1));
          limited.expire(utf8("same"), Expiry.after(Duration.ofHours(1)));
          assertThat(
                  failure(() ->
                          cluster
                              .client()
                              .transact(tx -> {
                                tx.put(limited.name(), utf8("k"), value);
                                return true;
                              }))
                      .code())
              .isEqualTo(ErrorCode.NO_SPACE);
          assertThat(
                  failure(() -> limited.batch(Batch.builder().put(utf8("k"), value).build()))
                      .code())
              .isEqualTo(ErrorCode.NO_SPACE);
        }
        limited.deleteRange(KeyRange.prefix(utf8("key-")));
        cluster.run(Duration.ofSeconds(3));
        limited.put(utf8("again"), value);
      }
    }
  }
}
