package dev.quoin.kv.consensus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.consensus.catalog.CatalogResult;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterNodeTest {
  @TempDir Path directory;

  @Test
  void threeNodesFoundAClusterAndServeItsShards() throws Exception {
    try (World world = new World(directory, 3, 12)) {
      world.startAll();
      world.awaitLeaders();
      CatalogState catalog = world.nodes.get("n2").catalog();
      assertThat(catalog.nodes().keySet()).containsExactly("n1", "n2", "n3");
      assertThat(catalog.groups()).hasSize(13);
      for (long group = 1; group <= 12; group++) {
        world.put("n" + (group % 3 + 1), group, "k", "v" + group);
      }
      for (long group = 1; group <= 12; group++) {
        assertThat(world.get("n" + ((group + 1) % 3 + 1), group, "k")).isEqualTo("v" + group);
      }
      assertThat(world.nodes.get("n1").replicas()).hasSize(13);
    }
  }

  @Test
  void aKeyspaceIsMadeAndWhatItHeldIsDeletedWhenItIsDropped() throws Exception {
    try (World world = new World(directory, 1, 2)) {
      world.startAll();
      world.awaitLeaders();
      CreateKeyspace create = new CreateKeyspace("carts", "default", RouteRule.whole(), 100, 1_000);
      int number = (int) world.change("n1", create).number();
      for (int i = 0; i < 1_500; i++) {
        world.put("n1", 2, number, "k" + i, "v");
      }
      assertThat(world.count("n1", number)).isEqualTo(1_500);
      world.change("n1", new DropKeyspace("carts"));
      Awaits.until("nothing is left", () -> world.count("n1", number) == 0);
      assertThat(world.nodes.get("n1").catalog().keyspaces()).containsOnlyKeys("default");
    }
  }

  @Test
  void keyspacesAreMadeThoughTheLeaderOfTheCatalogGoesMeanwhile() throws Exception {
    try (World world = new World(directory, 3, 1)) {
      world.startAll();
      world.awaitLeaders();
      String leader = world.catalogLeader();
      String other = leader.equals("n1") ? "n2" : "n1";
      List<CompletableFuture<CatalogResult.Accepted>> made = new ArrayList<>();
      Cluster asked = world.nodes.get(other);
      Thread stopper = new Thread(() -> world.stop(leader));
      for (int i = 0; i < 200; i++) {
        CreateKeyspace create =
            new CreateKeyspace("k" + i, "default", RouteRule.whole(), 100, 1_000);
        made.add(asked.change(create, World.deadline()));
        if (i == 100) {
          stopper.start();
        }
      }
      stopper.join();
      Set<Long> numbers = new HashSet<>();
      made.forEach(each -> numbers.add(each.join().number()));
      assertThat(numbers).hasSize(200);
      assertThat(asked.catalog().keyspaces()).hasSize(201);
    }
  }

  @Test
  void nodesAreRestartedOneAfterAnotherAndNobodyNotices() throws Exception {
    try (World world = new World(directory, 3, 3)) {
      world.startAll();
      world.awaitLeaders();
      Writers writers = new Writers(3);
      world.nodes.values().forEach(writers::opens);
      writers.begin(20);
      for (String node : List.of("n1", "n2", "n3")) {
        long before = writers.written.get();
        writers.closes(world.nodes.get(node));
        world.stop(node);
        Awaits.until("it goes on without " + node, () -> writers.written.get() > before + 100);
        writers.opens(world.start(node));
        world.awaitLeaders();
      }
      writers.end();
      Awaits.until("all writes have ended", writers::haveEnded);
      assertThat(writers.failures).isEmpty();
      assertThat(world.nodes.get("n1").catalog().nodes().get("n3").id()).isEqualTo("n3#1");
      for (String node : world.nodes.keySet()) {
        assertThat(world.count(node, 1)).isEqualTo(writers.written.get());
      }
    }
  }

  @Test
  void aClusterThatHasMovedGoesOnWhereItsConfigurationSays() throws Exception {
    try (World world = new World(directory, 3, 1)) {
      world.startAll();
      world.awaitLeaders();
      world.putAll("n1", "before");
      List.of("n1", "n2", "n3").forEach(world::stop);
      world.move();
      world.startAll();
      world.awaitLeaders();
      assertThat(world.getAll("n2")).containsOnly("before");
      Awaits.until(
          "the catalog has it",
          () ->
              world.nodes.get("n3").catalog().nodes().values().stream()
                  .allMatch(node -> node.endpoints().get("peer").port() > 7600));
    }
  }

  @Test
  void aNodeThatLostItsDiskGetsItsReplicasAgain() throws Exception {
    try (World world = new World(directory, 3, 3)) {
      world.startAll();
      world.awaitLeaders();
      world.putAll("n1", "before");
      world.stop("n3");
      world.loseDisk("n3");
      world.start("n3");
      world.awaitReplicas("n1#1", "n2#1", "n3#2");
      assertThat(world.getAll("n3")).containsOnly("before");
      world.stop("n1");
      world.putAll("n3", "after");
      assertThat(world.getAll("n2")).containsOnly("after");
    }
  }

  @Test
  void replicasGoToANewNodeAndBackWhenItIsDrained() throws Exception {
    try (World world = new World(directory, 3, 3)) {
      world.startAll();
      world.awaitLeaders();
      world.putAll("n1", "before");
      world.start("n4");
      Awaits.until("n4 is known", () -> world.nodes.get("n1").catalog().nodes().containsKey("n4"));
      world.change("n4", new AdmitNode("n4"));
      Awaits.until(
          "n4 has its share",
          () -> world.settled() && world.nodes.get("n4").replicas().size() == 3);
      assertThat(world.getAll("n4")).containsOnly("before");
      world.putAll("n4", "after");
      world.change("n2", new DrainNode("n4", false));
      world.awaitReplicas("n1#1", "n2#1", "n3#1");
      Awaits.until("n4 has none left", () -> world.nodes.get("n4").replicas().isEmpty());
      world.change("n1", new RemoveNode("n4"));
      Awaits.until("n4 is told", () -> world.nodes.get("n4").failure().isDone());
      assertThat(world.getAll("n3")).containsOnly("after");
    }
  }
}
