package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ExpiryAndCountersTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void everyIncrementIsAppliedOnceAcrossLeaderFailures() {
    VirtualCluster cluster =
        VirtualCluster.start(SimulationOptions.defaults(), Seeds.next("counters"));
    for (int client = 0; client < 4; client++) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      cluster.thread(
          "client " + client,
          () -> {
            for (int i = 0; i < 200; i++) {
              keyspace.withTimeout(MINUTE).increment(utf8("hits"), 1);
            }
          });
    }
    for (String node : cluster.nodes()) {
      cluster.run(Duration.ofMillis(20));
      cluster.losePower(node);
      cluster.run(Duration.ofSeconds(2));
      cluster.restart(node);
      cluster.run(Duration.ofSeconds(2));
    }
    cluster.join();
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    assertThat(keyspace.get(utf8("hits")).orElseThrow().value()).isEqualTo(utf8("800"));
  }

  @Test
  void entriesExpireInAnIdleClusterAcrossLeaderChanges() {
    VirtualCluster cluster =
        VirtualCluster.start(SimulationOptions.defaults(), Seeds.next("expiry"));
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < 100; i++) {
      keyspace.put(utf8("k" + i), utf8("v"), PutOptions.ALWAYS.expiresAfter(MINUTE));
    }
    keyspace.expire(utf8("k0"), Expiry.NEVER);
    cluster.losePower("n1");
    cluster.run(Duration.ofSeconds(30));
    assertThat(keyspace.count(KeyRange.all())).isEqualTo(100);
    cluster.restart("n1");
    cluster.run(Duration.ofSeconds(40));
    assertThat(keyspace.count(KeyRange.all())).isOne();
    assertThat(keyspace.get(utf8("k1"))).isEmpty();
    assertThat(keyspace.get(utf8("k0"))).isPresent();
  }
}
