package dev.quoin.kv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RegistrationTest {
  private static final Map<String, Endpoint> CLIENTS =
      Map.of("netty", new Endpoint("localhost", 7400));

  @TempDir Path directory;

  @Test
  void restartedNodeKeepsItsClientEndpointsUntilItHasOthers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      startServing(cluster, "n1");
      cluster.stop("n1");
      // The new peer endpoint shows when the node has registered.
      cluster.changeEndpoints();
      Cluster node = cluster.start("n1");
      Awaits.until(
          "the node has registered", () -> endpoints(node).containsValue(cluster.endpoint("n1")));
      assertThat(endpoints(node)).containsAllEntriesOf(CLIENTS);

      node.serves(Map.of());
      Awaits.until("the old endpoint is gone", () -> !endpoints(node).containsKey("netty"));
    }
  }

  @Test
  void nodeThatWasRemovedWhileItWasStoppedFailsAtItsNextStart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      startServing(cluster, "n1");
      startServing(cluster, "n2");
      cluster.stop("n2");
      cluster.change("n1", new CatalogCommand.RemoveNode("n2"));

      Cluster removed = cluster.start("n2");
      Awaits.until("the node has failed", removed.failure()::isDone);
      assertThat(removed.failure().join()).hasMessageContaining("removed");
    }
  }

  @Test
  void nodeThatReturnsWithItsReplacedDirectoryFails() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      cluster.start("n1");
      cluster.start("n3");
      startServing(cluster, "n2");
      cluster.stop("n2");
      Path old = Files.move(cluster.directory("n2"), directory.resolve("old"));
      cluster.start("n2");
      cluster.awaitReplicas("n1#1", "n2#2", "n3#1");
      cluster.stop("n2");
      TestCluster.deleteRecursively(cluster.directory("n2"));
      Files.move(old, cluster.directory("n2"));

      Cluster replaced = cluster.start("n2");
      Awaits.until("the node has failed", replaced.failure()::isDone);
      assertThat(replaced.failure().join()).hasMessageContaining("superseded");
    }
  }

  private static void startServing(TestCluster cluster, String name) throws Exception {
    Cluster node = cluster.start(name);
    node.serves(CLIENTS);
    Awaits.until(
        "the node has saved its registration",
        () ->
            endpoints(
                    ClusterNode.savedCatalog(Platform.system().files(), cluster.directory(name)),
                    name)
                .containsKey("netty"));
  }

  private static Map<String, Endpoint> endpoints(Cluster node) {
    return endpoints(node.catalog(), node.node());
  }

  private static Map<String, Endpoint> endpoints(CatalogState catalog, String node) {
    var known = catalog.nodes().get(node);
    return known == null ? Map.of() : known.endpoints();
  }
}
