package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients can still reach a node that is partitioned from its peers, and must not wait for it. */
@Tag("simulation")
class CutOffNodeTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int READERS = 20;
  private static final int READS = 40;
  private static final Duration BOUND = Duration.ofSeconds(2);

  @ParameterizedTest
  @EnumSource(names = {"LINEARIZABLE", "SEQUENTIAL", "EVENTUAL"})
  void readsAndWritesFinishPromptlyWhileOneNodeIsPartitioned(Consistency consistency) {
    long seed = Seeds.next("a node that is cut off");
    for (int i = 0; i < 3; i++) {
      try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), seed + i);
          Kv client = cluster.client()) {
        Keyspace keyspace = client.keyspace(Kv.DEFAULT_KEYSPACE);
        for (int reader = 0; reader < READERS; reader++) {
          keyspace.put(Bytes.utf8("k" + reader), Bytes.utf8("before"));
        }
        cluster.cut(cluster.nodes().get(i));
        AtomicInteger written = new AtomicInteger();
        AtomicInteger read = new AtomicInteger();
        for (int reader = 0; reader < READERS; reader++) {
          Bytes key = Bytes.utf8("k" + reader);
          cluster.thread(
              "reader " + reader,
              () -> {
                keyspace.put(key, key);
                written.incrementAndGet();
                keyspace.get(key, ReadOptions.of(consistency));
                read.incrementAndGet();
              });
        }
        cluster.run(BOUND);
        assertThat(written).as("writes, seed %d", seed + i).hasValue(READERS);
        cluster.run(BOUND);
        assertThat(read).as("reads, seed %d", seed + i).hasValue(READERS);
        cluster.join();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void sequentialReadNeverReturnsTheStaleValueOfAPartitionedReplica(String node) {
    try (VirtualCluster cluster =
            VirtualCluster.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"));
        Kv client = cluster.client()) {
      Keyspace keyspace = client.keyspace(Kv.DEFAULT_KEYSPACE);
      // The client's first shard map must have the addresses of all nodes.
      cluster.run(BOUND);
      keyspace.put(KEY, Bytes.utf8("before"));
      cluster.run(BOUND);
      cluster.cut(node);
      keyspace.put(KEY, Bytes.utf8("after"));
      // The client avoids a node for a while after a failed call.
      cluster.run(BOUND.multipliedBy(2));

      assertThat(readConcurrently(cluster, keyspace, Consistency.EVENTUAL))
          .as("the partitioned replica serves reads")
          .contains("before");
      assertThat(readConcurrently(cluster, keyspace, Consistency.SEQUENTIAL)).containsOnly("after");
    }
  }

  /** The client spreads its requests over all replicas. Concurrent reads may share a request. */
  private static List<String> readConcurrently(
      VirtualCluster cluster, Keyspace keyspace, Consistency consistency) {
    List<String> values = new CopyOnWriteArrayList<>();
    for (int reader = 0; reader < READERS; reader++) {
      cluster.thread(
          consistency + " reader " + reader,
          () -> {
            for (int read = 0; read < READS; read++) {
              values.add(
                  keyspace.get(KEY, ReadOptions.of(consistency)).orElseThrow().value().toUtf8());
            }
          });
    }
    cluster.join();
    return values;
  }
}
