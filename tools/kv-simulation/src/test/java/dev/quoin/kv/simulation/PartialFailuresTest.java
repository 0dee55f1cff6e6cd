package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults that leave a majority intact: single links, silent drops and wrong clocks. */
@Tag("simulation")
class PartialFailuresTest {
  private static final Duration DAY = Duration.ofDays(1);

  /** A transaction can lose two attempts of 1.5 s each, and then needs time to run. */
  private static final Duration MAX_STALL = Duration.ofMillis(3_200);

  private static final SimulationOptions OPTIONS = SimulationOptions.defaults().shards(3);

  private static void transfer(Kv kv) {
    kv.transact(tx -> {
      for (int i = 0; i < 8; i++) {
        tx.increment(Kv.DEFAULT_KEYSPACE, utf8("k" + i), 1);
      }
      return true;
    });
  }

  private static void assertNoStall(ClusterDriver cluster, Kv kv) {
    for (int i = 0; i < 20; i++) {
      long began = cluster.world().time().nanos();
      transfer(kv);
      assertThat(Duration.ofNanos(cluster.world().time().nanos() - began)).isLessThan(MAX_STALL);
      cluster.run(Duration.ofMillis(100));
    }
  }

  private static Map<String, String> warnings(ClusterDriver cluster, String node) {
    return Objects.requireNonNull(cluster.node(node).cluster()).warnings();
  }

  @ParameterizedTest
  @CsvSource({"n1, n2", "n2, n3", "n3, n1"})
  void transactionsDoNotStallWhenALinkBetweenTwoNodesFails(String one, String other) {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(8));
      Kv kv = cluster.connect(Set.of(one));
      transfer(kv);
      cluster.cutLink(one, other);
      assertNoStall(cluster, kv);
      assertThat(warnings(cluster, one)).containsKey("link_" + other);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void existingAndNewClientsAvoidAnUnreachableNode(String node) {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(8));
      Kv kv = cluster.client();
      transfer(kv);
      cluster.cutClients(node, true);
      assertNoStall(cluster, kv);
      assertNoStall(cluster, cluster.client());
    }
  }

  @ParameterizedTest
  @CsvSource({"n1, 1", "n2, 1", "n3, 1", "n1, -1"})
  void wrongClockOnOneNodeIsIgnoredAndReported(String node, int days) {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(8));
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      for (int i = 0; i < 12; i++) {
        keyspace.put(
            utf8("e" + i), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofMinutes(1)));
      }
      cluster.node(node).setClock(Duration.ofDays(days));
      assertNoStall(cluster, kv);

      assertThat(keyspace.count(KeyRange.prefix(utf8("e")))).isEqualTo(12);
      assertThat(warnings(cluster, node).get("clock")).contains(days > 0 ? "ahead" : "behind");
      assertThat(warnings(cluster, node)).doesNotContainKey("time");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n3"})
  void nodeStartedWithItsClockADayAheadWarnsAndDoesNotAdvanceClusterTime(String node) {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      Kv kv = cluster.client();
      transfer(kv);
      cluster.kill(node);
      cluster.node(node).setClockAtStart(DAY);
      cluster.restart(node);
      cluster.run(Duration.ofSeconds(8));
      assertNoStall(cluster, kv);
      assertThat(warnings(cluster, node)).containsKey("clock").doesNotContainKey("time");
    }
  }

  @Test
  void clusterServesRequestsAndExpiresEntriesAfterItsClocksAreSetBackADay() {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      cluster.nodes().forEach(node -> cluster.node(node).setClock(DAY));
      cluster.run(Duration.ofSeconds(1));
      transfer(kv);
      for (String node : cluster.nodes()) {
        cluster.kill(node);
      }
      cluster.nodes().forEach(cluster::restart);
      cluster.until("leaders", cluster::isServing);

      assertNoStall(cluster, kv);
      assertThat(warnings(cluster, "n1")).containsKey("time");
      keyspace.put(utf8("brief"), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(3)));
      cluster.run(Duration.ofSeconds(2));
      assertThat(keyspace.get(utf8("brief"))).isPresent();
      cluster.run(Duration.ofSeconds(2));
      assertThat(keyspace.get(utf8("brief"))).isEmpty();
    }
  }

  @Test
  void lockStaysHeldWhenAllClocksJumpForward() {
    try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(8));
      Kv kv = cluster.client();
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(utf8("timed"), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
      Hold hold = kv.lease(Duration.ofSeconds(10)).lock("billing").tryLock().orElseThrow();
      Lease rival = cluster.client().lease(Duration.ofSeconds(10));
      cluster.run(Duration.ofSeconds(1));

      cluster.nodes().forEach(node -> cluster.node(node).setClock(DAY));
      for (int i = 0; i < 60; i++) {
        cluster.run(Duration.ofMillis(200));
        assertThat(rival.lock("billing").tryLock()).isEmpty();
      }
      assertThat(hold.isValid()).isTrue();
      assertThat(keyspace.get(utf8("timed"))).isEmpty();
    }
  }
}
