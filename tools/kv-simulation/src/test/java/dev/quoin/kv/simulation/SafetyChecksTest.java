package dev.quoin.kv.simulation;

import static dev.quoin.kv.simulation.ClusterOperations.administer;
import static dev.quoin.kv.simulation.ClusterOperations.call;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.message.Request.NodeChange;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readiness, the upgrade check, maintenance and drains, which ask the same question. */
@Tag("simulation")
class SafetyChecksTest {
  private static ClusterDriver start(int nodes) {
    ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(nodes), Seeds.next("a simulated cluster"));
    cluster.nodes().forEach(name -> awaitReady(cluster, name));
    cluster.run(Duration.ofSeconds(1));
    return cluster;
  }

  private static void awaitReady(ClusterDriver cluster, String name) {
    cluster.until(name + " to be ready", cluster.node(name)::isReady);
  }

  private static List<String> obstacles(ClusterDriver cluster, String name) {
    return cluster.node(name).stopObstacles();
  }

  private static void assertRefused(Runnable command, String cause) {
    KvException refusal = failure(command);
    assertThat(refusal.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(refusal).hasMessageContaining(cause);
  }

  @Test
  void nodeWithAnEmptyDiskIsReadyOnlyWhenNoGroupCountsItsOldDisk() {
    try (ClusterDriver cluster = start(3)) {
      fill(cluster.client().keyspace(Kv.DEFAULT_KEYSPACE), 50);
      cluster.kill("n3");
      cluster.node("n3").replaceDisk();
      cluster.restart("n3");

      awaitReady(cluster, "n3");

      assertThat(cluster.catalog().groups().values())
          .extracting(CatalogState.Group::replicas)
          .hasSize(3)
          .allSatisfy(ids -> assertThat(ids).containsExactlyInAnyOrder("n1#1", "n2#1", "n3#2"));
    }
  }

  @Test
  void founderWithAnEmptyDiskIsNotReadyWhileItsClusterHasNoMajority() {
    try (ClusterDriver cluster = start(3)) {
      List.of("n2", "n3").forEach(cluster::kill);
      cluster.node("n3").replaceDisk();
      cluster.restart("n3");

      cluster.run(Duration.ofSeconds(15));

      assertThat(cluster.node("n3").isReady()).isFalse();
    }
  }

  @Test
  void nodeThatIsDownMakesNoOtherNodeUnreadyButForbidsAStop() {
    try (ClusterDriver cluster = start(3)) {
      assertThat(obstacles(cluster, "n1")).isEmpty();
      List.of("n2", "n3").forEach(cluster::kill);
      cluster.restart("n2");

      awaitReady(cluster, "n2");
      awaitReady(cluster, "n1");
      cluster.run(Duration.ofSeconds(2));

      assertThat(obstacles(cluster, "n1"))
          .containsExactly("node n3 does not answer in 3 of 3 groups");
      assertRefused(
          () -> administer(cluster, Action.BEGIN_MAINTENANCE, "n1", 0), "node n3 does not answer");
      administer(cluster, Action.BEGIN_MAINTENANCE, "n3", 0);
    }
  }

  @Test
  void restartedNodeWhoseShardsServeIsReadyAlthoughTheCatalogHasNoMajority() {
    try (ClusterDriver cluster = ClusterOperations.start(6, 1)) {
      long shard = ClusterOperations.groups(cluster, ClusterOperations.POOL).get(0);
      List<String> serving = ClusterOperations.holders(cluster, shard);
      List<String> catalog = ClusterOperations.holders(cluster, CatalogState.CATALOG_GROUP);
      assertThat(catalog).doesNotContainAnyElementsOf(serving);
      catalog.forEach(cluster::kill);
      String restarted = serving.get(0);
      cluster.kill(restarted);
      cluster.restart(restarted);
      assertThat(cluster.node(restarted).facts().all()).containsKey("note_starting_" + restarted);

      awaitReady(cluster, restarted);
    }
  }

  @Test
  void onlyNodeCannotEnterMaintenanceButOneOfTwoCan() {
    try (ClusterDriver one = start(1);
        ClusterDriver two = start(2)) {
      assertRefused(
          () -> administer(one, Action.BEGIN_MAINTENANCE, "n1", 0), "fewer than 3 copies");
      assertThat(one.catalog().isInMaintenance("n1")).isFalse();

      administer(two, Action.BEGIN_MAINTENANCE, "n1", 0);
      assertThat(two.catalog().isInMaintenance("n1")).isTrue();
    }
  }

  @Test
  void drainOfANodeThatAGroupDependsOnNeedsForce() {
    try (ClusterDriver cluster = start(4)) {
      List<String> holders = ClusterOperations.holders(cluster, CatalogState.CATALOG_GROUP);
      cluster.kill(holders.get(0));
      cluster.run(Duration.ofSeconds(3));

      assertRefused(
          () -> call(cluster, new Request.ChangeNode(holders.get(1), NodeChange.DRAIN, false)),
          "node " + holders.get(0) + " does not answer");
      call(cluster, new Request.ChangeNode(holders.get(0), NodeChange.DRAIN, false));
      call(cluster, new Request.ChangeNode(holders.get(1), NodeChange.DRAIN, true));
    }
  }
}
