package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LogSizeTest {
  @Test
  void aFewLargeWritesDoNotStayInTheLog() {
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.usual(), 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      for (int i = 0; i < 60; i++) {
        keyspace.put(utf8("k" + i), Bytes.copyOf(new byte[10_000]));
      }
      cluster.run(Duration.ofSeconds(3));
      for (String node : cluster.nodes()) {
        assertThat(Objects.requireNonNull(cluster.node(node).cluster()).logBytes())
            .isLessThan(100_000);
      }
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::restart);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(60);
    }
  }
}
