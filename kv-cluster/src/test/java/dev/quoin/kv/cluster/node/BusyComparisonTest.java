package dev.quoin.kv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ComparisonProgress;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BusyComparisonTest {
  @TempDir Path directory;

  @Test
  void replicasAreFoundEqualWhileClientsWrite() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 1)) {
      cluster.startAll();
      cluster.awaitLeaders();
      for (int i = 0; i < 20; i++) {
        cluster.put("n1", 1, "large" + i, "x".repeat(500_000));
      }
      for (Cluster node : cluster.nodes.values()) {
        Awaits.until(() -> node.replicaHealth().isEmpty());
      }
      Writers writers = new Writers(1);
      cluster.nodes.values().forEach(writers::addNode);
      writers.begin(8);
      Awaits.until(() -> writers.written.get() > 200);

      for (Cluster node : cluster.nodes.values()) {
        node.compareReplicas();
        Awaits.until(() -> !node.comparison().orElseThrow().verdicts().isEmpty());
        ComparisonProgress progress = node.comparison().orElseThrow();
        assertThat(progress.verdicts().values())
            .containsExactly(new Verdict(Verdict.Kind.EQUAL, ""));
        assertThat(progress.bytes()).isGreaterThan(10_000_000);
      }

      writers.end();
      Awaits.until(writers::haveEnded);
      assertThat(writers.failures).isEmpty();
    }
  }
}
