package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.NodeState;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The overview that running nodes report. */
class OverviewTest {
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("1"), PutOptions.ALWAYS);
  private static final Request GET = new Request.Get("k", utf8("a"), ReadOptions.DEFAULT);
  private static final String CLUSTER =
      """
      quoin.cluster {
        founders { n1 = "localhost:7521", n2 = "localhost:7522", n3 = "localhost:7523" }
        peer.transport = loopback
        shards = 2
        heartbeat = 50 ms
      }
      """;

  @TempDir Path directory;

  private final ProbedNodes nodes = new ProbedNodes();

  private static Overview overview(Connection connection) throws Exception {
    Response answer = Nodes.call(connection, new Request.GetOverview()).get(0);
    return ((Response.Told) answer).overview();
  }

  @Test
  @Tag("integration")
  void overviewOfAStandaloneNodeReportsItsTrafficAndSlowCalls() throws Exception {
    try (Node node = nodes.start("one", directory, "");
        ClientTransport client = nodes.nodes.network.client();
        Connection connection = nodes.nodes.connect(client, node)) {
      Nodes.call(connection, PUT);
      Overview first = overview(connection);
      assertThat(first.node()).isEqualTo("one");
      assertThat(first.status().groups()).isEmpty();
      assertThat(first.nodes()).hasSize(1);
      assertThat(first.nodes().get(0).facts()).containsEntry("engine", "mmap");
      assertThat(first.slowest()).extracting(SlowCall::key).containsExactly(utf8("a"));
      Awaits.until(
          "batched reads and writes to be counted",
          () -> {
            Nodes.call(connection, new Request.Many(List.of(PUT, GET, GET)));
            Overview.Traffic traffic = overview(connection).nodes().get(0).traffic();
            return traffic != null
                && traffic.writes() > 0
                && traffic.reads() > 1.5 * traffic.writes()
                && traffic.p99Nanos() > 0;
          });
    }
  }

  @Test
  @Tag("integration")
  void clusterOverviewListsEveryNodeAndMarksUnreachableOnes() throws Exception {
    try (Node first = nodes.start("n1", directory, CLUSTER);
        Node second = nodes.start("n2", directory, CLUSTER);
        ClientTransport client = nodes.nodes.network.client();
        Connection connection = nodes.nodes.connect(client, first);
        Connection other = nodes.nodes.connect(client, second)) {
      try (Node _ = nodes.start("n3", directory, CLUSTER)) {
        Awaits.until("every group to have a leader", () -> overview(connection).status().isReady());
        // The groups can elect leaders without n2, and this call is not retried.
        Awaits.until("n2 to join", second::isReady);
        Nodes.call(other, PUT);
        Overview complete = overview(connection);
        assertThat(complete.nodes())
            .extracting(Overview.Node::name)
            .containsExactly("n1", "n2", "n3");
        assertThat(complete.nodes()).extracting(Overview.Node::state).containsOnly(NodeState.UP);
        assertThat(complete.nodes()).extracting(Overview.Node::failure).containsOnly("");
        assertThat(complete.status().groups()).hasSize(3);
        assertThat(complete.slowest()).extracting(SlowCall::node).contains("n2");
      }
      Overview degraded = overview(connection);
      assertThat(degraded.status().silent()).containsExactly("n3");
      assertThat(degraded.nodes().get(2).failure()).isNotEmpty();
      assertThat(degraded.nodes().get(2).facts()).isEmpty();
    }
  }
}
