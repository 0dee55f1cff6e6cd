package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LogSizeTest {
  @Test
  void raftLogIsTruncatedAfterAFewLargeWrites() {
    try (VirtualCluster cluster =
        VirtualCluster.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = write(cluster, 60);
      assertThat(cluster.nodes()).allMatch(node -> logBytes(cluster, node) < 100_000);
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::restart);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(60);
    }
  }

  @Test
  void raftLogRetainsEntriesForAStoppedNodeUpToASizeLimit() {
    try (VirtualCluster cluster =
        VirtualCluster.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(2));
      write(cluster, 18);
      assertThat(List.of("n1", "n2")).allMatch(node -> logBytes(cluster, node) > 180_000);
      Keyspace keyspace = write(cluster, 60);
      assertThat(List.of("n1", "n2")).allMatch(node -> logBytes(cluster, node) < 270_000);

      cluster.restart("n3");
      cluster.kill("n1");
      keyspace.put(utf8("needs n3"), utf8("v"));
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(61);
    }
  }

  private static Keyspace write(VirtualCluster cluster, int count) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < count; i++) {
      keyspace.put(utf8("k" + i), Bytes.copyOf(new byte[10_000]));
    }
    cluster.run(Duration.ofSeconds(3));
    return keyspace;
  }

  private static long logBytes(VirtualCluster cluster, String node) {
    return Objects.requireNonNull(cluster.node(node).cluster()).logBytes();
  }
}
