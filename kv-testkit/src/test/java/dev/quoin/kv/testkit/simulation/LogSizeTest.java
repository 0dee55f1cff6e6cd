package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LogSizeTest {
  @Test
  void aFewLargeWritesDoNotStayInTheLog() {
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.usual(), 1)) {
      Keyspace keyspace = write(cluster);
      assertThat(cluster.nodes()).allMatch(node -> logBytes(cluster, node) < 100_000);
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::restart);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(60);
    }
  }

  @Test
  void entriesAreKeptForAnAbsentNode() {
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.usual(), 1)) {
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(2));
      write(cluster);
      assertThat(List.of("n1", "n2")).allMatch(node -> logBytes(cluster, node) > 600_000);
    }
  }

  private static Keyspace write(VirtualCluster cluster) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < 60; i++) {
      keyspace.put(utf8("k" + i), Bytes.copyOf(new byte[10_000]));
    }
    cluster.run(Duration.ofSeconds(3));
    return keyspace;
  }

  private static long logBytes(VirtualCluster cluster, String node) {
    return Objects.requireNonNull(cluster.node(node).cluster()).logBytes();
  }
}
