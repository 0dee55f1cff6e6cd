package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program fills the disk of one node, and the other two carry on. */
@Tag("simulation")
class FilledDiskTest {
  private final ClusterDriver cluster =
      ClusterDriver.start(
          SimulationOptions.defaults().shards(1), Seeds.next("a simulated cluster"));

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 40_000})
  void noWriteFailsOrIsRepeatedWhileAFullLeaderHandsOver(int valueBytes) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    keyspace.put(utf8("first"), utf8("v"));
    cluster.run(Duration.ofSeconds(5));
    String leader = Objects.requireNonNull(cluster.running("n1").shard(1).leader());

    cluster.node(leader).fillDisk(0);

    for (int i = 1; i <= 100; i++) {
      keyspace.put(utf8("report"), Bytes.copyOf(new byte[valueBytes]));
      assertThat(keyspace.increment(utf8("count"), 1)).isEqualTo(i);
    }
  }

  @Test
  void snapshotThroughTheFullNodeIsKeptOnAnotherOne() {
    Kv kv = cluster.connect(Set.of("n3"));
    kv.keyspace(Kv.DEFAULT_KEYSPACE).put(utf8("k"), utf8("v"));
    cluster.node("n3").resizeDisk(1 << 20);
    cluster.run(Duration.ofSeconds(3));

    long count =
        kv.read(
            Set.of(Kv.DEFAULT_KEYSPACE), view -> view.count(Kv.DEFAULT_KEYSPACE, KeyRange.all()));

    assertThat(count).isOne();
  }
}
