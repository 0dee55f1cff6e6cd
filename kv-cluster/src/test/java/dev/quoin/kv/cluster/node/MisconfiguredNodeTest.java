package dev.quoin.kv.cluster.node;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MisconfiguredNodeTest {
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void create() {
    cluster = new TestCluster(directory, 3, 1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void found() throws Exception {
    cluster.startAll();
    cluster.awaitLeaders();
    cluster.putAll("n1", "before");
  }

  private static void awaitConflict(Cluster node, String cause) throws Exception {
    Awaits.until(
        node.node() + " reports: " + cause,
        () -> node.warnings().values().stream().anyMatch(warning -> warning.contains(cause)));
    assertThat(node.health().rejectedPeers()).isPositive();
  }

  @Test
  void startFailsIfTwoFoundersHaveOneAddress() {
    Endpoint shared = cluster.endpoint("n2");
    Map<String, Endpoint> listed = Map.of("n1", cluster.endpoint("n1"), "n2", shared, "n3", shared);
    assertThrown(
        ErrorCode.INVALID_ARGUMENT,
        () -> cluster.start(cluster.options("n1", listed)),
        "n2 and n3 have the same address");
  }

  @Test
  void restartReportsAFounderThatTheListOmitsUntilItHasBeenDrained() throws Exception {
    found();
    cluster.stop("n1");
    assertThat(cluster.start("n1", "n1").omittedFounders()).contains("omit [n2, n3]");
    cluster.awaitLeaders();
    assertThat(cluster.getAll("n1")).containsOnly("before");
    cluster.stop("n1");

    cluster.start("n1", "n1", "n2", "n3", "n4");
    cluster.change("n1", new CatalogCommand.DrainNode("n3", true));
    cluster.awaitReplicas("n1#1", "n2#1");
    cluster.stop("n1");
    assertThat(cluster.start("n1", "n1", "n2").omittedFounders()).isEmpty();
    cluster.awaitLeaders();
    assertThat(cluster.getAll("n1")).containsOnly("before");
  }

  @Test
  void foundersWithDifferentListsFoundNothingUntilTheListsAgree() throws Exception {
    cluster.start("n3");
    cluster.start("n2", "n2", "n3", "n4");
    cluster.start("n1");
    awaitConflict(cluster.nodes.get("n1"), "[n2] to list the same founders");
    awaitConflict(cluster.nodes.get("n2"), "[n1, n3] to list the same founders");
    assertThat(cluster.nodes.values()).noneMatch(node -> node.catalog().isBootstrapped());

    cluster.stop("n2");
    cluster.start("n2");
    cluster.awaitLeaders();
    cluster.awaitReplicas("n1#1", "n2#1", "n3#1");
  }

  @Test
  void memberWithAnEmptyDirectoryThatListsOnlyItselfRejoinsItsCluster() throws Exception {
    found();
    cluster.stop("n1");
    TestCluster.deleteRecursively(cluster.directory("n1"));
    cluster.start("n1", "n1");
    cluster.awaitReplicas("n1#2", "n2#1", "n3#1");
    assertThat(cluster.getAll("n1")).containsOnly("before");
  }

  @Test
  void majorityWithEmptyDirectoriesReportsTheCauseAndResumesWithTheOriginals() throws Exception {
    found();
    String id = cluster.nodes.get("n3").catalog().clusterId();
    List<String> emptied = List.of("n1", "n2");
    for (String node : emptied) {
      cluster.stop(node);
      Files.move(cluster.directory(node), directory.resolve(node + "-original"));
    }
    emptied.forEach(cluster::start);
    for (Cluster node : cluster.nodes.values()) {
      awaitConflict(node, "[n1, n2] started with empty directories");
      assertThat(node.catalog().clusterId()).isEqualTo(id);
    }

    emptied.forEach(cluster::stop);
    for (String node : emptied) {
      TestCluster.deleteRecursively(cluster.directory(node));
      Files.move(directory.resolve(node + "-original"), cluster.directory(node));
      cluster.start(node);
    }
    cluster.awaitLeaders();
    assertThat(cluster.getAll("n1")).containsOnly("before");
  }

  @Test
  void nodeWithTheDirectoryOfAnotherClusterStopsAndItsPeersContinue() throws Exception {
    cluster.start("n3", "n3");
    cluster.awaitLeaders();
    cluster.stop("n3");
    Path other = Files.move(cluster.directory("n3"), directory.resolve("other"));
    found();
    cluster.stop("n3");
    TestCluster.deleteRecursively(cluster.directory("n3"));
    Files.move(other, cluster.directory("n3"));

    Cluster stray = cluster.start("n3");

    Cluster member = cluster.nodes.get("n1");
    awaitConflict(member, "node n3 at localhost:7503 belongs to cluster");
    Awaits.until("n3 counts as down", () -> member.health().unreachable().equals(List.of("n3")));
    Awaits.until("n3 has stopped", () -> stray.failure().isDone());
    assertThat(stray.failure().join())
        .hasMessageContaining(
            "the nodes [n1, n2] belong to cluster " + member.catalog().clusterId());
    assertThat(member.failure()).isNotDone();
    assertThat(cluster.getAll("n1")).containsOnly("before");
  }

  @Test
  void newNodeThatListsItselfAsAFounderJoinsWithoutReplicas() throws Exception {
    found();
    Cluster renamed = cluster.start("n0", "n0", "n1", "n2");
    Awaits.until("n0 has registered", () -> renamed.catalog().nodes().containsKey("n0"));
    assertThat(renamed.catalog().clusterId())
        .isEqualTo(cluster.nodes.get("n1").catalog().clusterId());
    assertThat(renamed.catalog().nodes().get("n0").state())
        .isEqualTo(CatalogState.NodeState.JOINING);
  }
}
