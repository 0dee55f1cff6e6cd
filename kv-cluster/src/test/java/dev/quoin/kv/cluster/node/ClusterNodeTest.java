package dev.quoin.kv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ClusterNodeTest {
  @TempDir Path directory;

  @Test
  void threeNodesBootstrapAClusterAndServeEveryShard() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 12)) {
      cluster.startAll();
      cluster.awaitLeaders();
      CatalogState catalog = cluster.nodes.get("n2").catalog();
      assertThat(catalog.nodes().keySet()).containsExactly("n1", "n2", "n3");
      assertThat(catalog.groups()).hasSize(13);
      for (long group = 1; group <= 12; group++) {
        cluster.put("n" + (group % 3 + 1), group, "k", "v" + group);
      }
      for (long group = 1; group <= 12; group++) {
        assertThat(cluster.get("n" + ((group + 1) % 3 + 1), group, "k")).isEqualTo("v" + group);
      }
      assertThat(cluster.nodes.get("n1").replicas()).hasSize(13);
    }
  }

  @Test
  void droppingAKeyspaceDeletesItsEntries() throws Exception {
    // A shard rejects the reads of a dropped keyspace, so only its engine shows the entries.
    List<StorageEngine> engines = new CopyOnWriteArrayList<>();
    StorageEngineFactory factory =
        new ReferenceEngineFactory()
            .decorate(engine -> {
              engines.add(engine);
              return engine;
            });
    LongSupplier stored =
        () -> engines.stream().mapToLong(engine -> engine.statistics().entries()).sum();
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      cluster.start(cluster.options("n1"), cluster.parts(factory));
      cluster.awaitLeaders();
      CreateKeyspace create = new CreateKeyspace("carts", "default", RouteRule.whole(), 100, 1_000);
      int number = (int) cluster.change("n1", create).number();
      for (int i = 0; i < 1_500; i++) {
        cluster.put("n1", 2, number, "k" + i, "v");
      }
      assertThat(cluster.count("n1", number)).isEqualTo(1_500);
      long before = stored.getAsLong();
      cluster.change("n1", new DropKeyspace("carts"));
      Awaits.until("the entries are deleted", () -> stored.getAsLong() <= before - 1_500);
      assertThat(cluster.nodes.get("n1").catalog().keyspaces()).containsOnlyKeys("default");
    }
  }

  @Test
  void createKeyspaceSucceedsWhileTheCatalogLeaderStops() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      cluster.startAll();
      cluster.awaitLeaders();
      String leader = cluster.catalogLeader();
      String other = leader.equals("n1") ? "n2" : "n1";
      List<CompletableFuture<CatalogResult.Accepted>> created = new ArrayList<>();
      Cluster survivor = cluster.nodes.get(other);
      Thread stopper = new Thread(() -> cluster.stop(leader));
      for (int i = 0; i < 200; i++) {
        CreateKeyspace create =
            new CreateKeyspace("k" + i, "default", RouteRule.whole(), 100, 1_000);
        created.add(survivor.change(create, TestCluster.deadline()));
        if (i == 100) {
          stopper.start();
        }
      }
      stopper.join();
      Set<Long> numbers = new HashSet<>();
      created.forEach(each -> numbers.add(each.join().number()));
      assertThat(numbers).hasSize(200);
      assertThat(survivor.catalog().keyspaces()).hasSize(201);
    }
  }

  @Test
  void closeHandsOverEveryGroupAndDoesNotWaitWithoutASuccessor() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 6)) {
      cluster.startAll();
      cluster.awaitLeaders();
      cluster.putAll("n1", "before");
      for (String leader : List.of("n1", "n2")) {
        cluster.stop(leader);
        // Without a handover, a follower would keep its leader for five more heartbeats.
        for (int i = 0; i < 7; i++) {
          int group = i;
          assertThat(cluster.nodes.values())
              .as("group %s has left %s", group, leader)
              .anyMatch(node -> !leader.equals(node.replicas().get(group).leader()));
        }
      }
      long start = System.nanoTime();
      cluster.stop("n3");
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(3));
    }
  }

  @Test
  void rollingRestartLosesNoWrites() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.startAll();
      cluster.awaitLeaders();
      Writers writers = new Writers(3);
      cluster.nodes.values().forEach(writers::addNode);
      writers.begin(20);
      for (String node : List.of("n1", "n2", "n3")) {
        long before = writers.written.get();
        writers.removeNode(cluster.nodes.get(node));
        cluster.stop(node);
        Awaits.until("writes continue without " + node, () -> writers.written.get() > before + 100);
        writers.addNode(cluster.start(node));
        cluster.awaitLeaders();
      }
      writers.end();
      Awaits.until("all writes have ended", writers::haveEnded);
      assertThat(writers.failures).isEmpty();
      assertThat(cluster.nodes.get("n1").catalog().nodes().get("n3").id()).isEqualTo("n3#1");
      for (String node : cluster.nodes.keySet()) {
        assertThat(cluster.count(node, 1)).isEqualTo(writers.written.get());
      }
    }
  }

  @Test
  void clusterKeepsItsDataAfterAllPeerAddressesChange() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      cluster.startAll();
      cluster.awaitLeaders();
      cluster.putAll("n1", "before");
      List.of("n1", "n2", "n3").forEach(cluster::stop);
      cluster.changeEndpoints();
      cluster.startAll();
      cluster.awaitLeaders();
      assertThat(cluster.getAll("n2")).containsOnly("before");
      Awaits.until(
          "the catalog has the new addresses",
          () ->
              cluster.nodes.get("n3").catalog().nodes().values().stream()
                  .allMatch(node -> node.endpoints().get("peer").port() > 7600));
    }
  }

  @Test
  void nodeThatLostItsDiskGetsItsReplicasBack() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.startAll();
      cluster.awaitLeaders();
      cluster.putAll("n1", "before");
      cluster.stop("n3");
      TestCluster.deleteRecursively(cluster.directory("n3"));
      cluster.start("n3");
      cluster.awaitReplicas("n1#1", "n2#1", "n3#2");
      assertThat(cluster.getAll("n3")).containsOnly("before");
      cluster.stop("n1");
      cluster.putAll("n3", "after");
      assertThat(cluster.getAll("n2")).containsOnly("after");
    }
  }

  @Test
  void replicasMoveToANewNodeAndBackAfterADrain() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.startAll();
      cluster.awaitLeaders();
      cluster.putAll("n1", "before");
      cluster.start("n4");
      Awaits.until(
          "n4 is known", () -> cluster.nodes.get("n1").catalog().nodes().containsKey("n4"));
      cluster.change("n4", new AdmitNode("n4"));
      Awaits.until(
          "n4 has its share",
          () -> cluster.settled() && cluster.nodes.get("n4").replicas().size() == 3);
      assertThat(cluster.getAll("n4")).containsOnly("before");
      cluster.putAll("n4", "after");
      cluster.change("n2", new DrainNode("n4", false));
      cluster.awaitReplicas("n1#1", "n2#1", "n3#1");
      Awaits.until("n4 has none left", () -> cluster.nodes.get("n4").replicas().isEmpty());
      cluster.change("n1", new RemoveNode("n4"));
      Awaits.until("n4 learns of its removal", () -> cluster.nodes.get("n4").failure().isDone());
      assertThat(cluster.getAll("n3")).containsOnly("after");
    }
  }

  @Test
  void nodeThatHasHandedOverStillServesAndReportsAFatalError() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.startAll();
      cluster.awaitLeaders();
      Cluster leaving = cluster.start("n4");
      Awaits.until(
          "n4 is known", () -> cluster.nodes.get("n1").catalog().nodes().containsKey("n4"));
      cluster.change("n1", new AdmitNode("n4"));
      Awaits.until("n4 has its share", () -> cluster.settled() && !leaving.replicas().isEmpty());

      leaving.handOver();

      cluster.putAll("n4", "draining");
      assertThat(cluster.getAll("n4")).containsOnly("draining");
      cluster.change("n2", new DrainNode("n4", false));
      cluster.awaitReplicas("n1#1", "n2#1", "n3#1");
      cluster.change("n1", new RemoveNode("n4"));
      Awaits.until("n4 learns of its removal", () -> leaving.failure().isDone());
    }
  }
}
