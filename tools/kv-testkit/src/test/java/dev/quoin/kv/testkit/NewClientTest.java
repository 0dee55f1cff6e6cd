package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NewClientTest {
  private static final int CLIENTS = 50;

  /** The number of clients that must finish within {@link #BOUND}. */
  private static final int MIN_FINISHED = 47;

  private static final Duration BOUND = Duration.ofSeconds(1);

  @Test
  void newClientsWriteWithinASecondWhileOneNodeIsPartitioned() {
    long seed = Seeds.next("new clients");
    for (int node = 0; node < 3; node++) {
      try (VirtualCluster cluster =
          VirtualCluster.start(SimulationOptions.defaults(), seed + node)) {
        cluster.cut(cluster.nodes().get(node));
        cluster.run(Duration.ofSeconds(2));
        AtomicInteger written = new AtomicInteger();
        for (int client = 0; client < CLIENTS; client++) {
          String key = "k" + client;
          cluster.thread(
              "client " + client,
              () -> {
                try (Kv kv = cluster.client()) {
                  kv.keyspace(Kv.DEFAULT_KEYSPACE).put(utf8(key), utf8("v"));
                  written.incrementAndGet();
                }
              });
        }
        cluster.run(BOUND);
        assertThat(written.get())
            .as("clients that have written, seed %s", seed + node)
            .isGreaterThanOrEqualTo(MIN_FINISHED);
        cluster.join();
      }
    }
  }

  @Test
  @Tag("integration")
  void clientSeesWritesOfAnotherClientInAnImplicitlyCreatedKeyspace() {
    try (TestCluster cluster = TestCluster.start(Clusters.inMemory());
        Kv kv = cluster.client();
        Kv other = cluster.client()) {
      Keyspace users = kv.keyspace("users");
      assertThat(users.get(utf8("user:1"))).isEmpty();
      users.put(utf8("user:1"), utf8("Alice"));
      Entry alice = other.keyspace("users").get(utf8("user:1")).orElseThrow();
      users.put(utf8("user:1"), utf8("Alicia"), PutOptions.ifVersion(alice.version()));
      users.batch(Batch.builder().put(utf8("user:2"), utf8("Bob")).delete(utf8("user:1")).build());
      assertThat(other.keyspace("users").get(utf8("user:1"))).isEmpty();
      assertThat(other.keyspace("users").get(utf8("user:2"))).isPresent();
    }
  }
}
