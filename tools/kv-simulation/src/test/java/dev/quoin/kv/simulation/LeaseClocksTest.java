package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.Renewals;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lease that the slowest accepted clock has started survives a move to the fastest one. */
@Tag("simulation")
class LeaseClocksTest {
  enum Move {
    FAILOVER,
    TRANSFER,
    RESTART,
    DRIFT
  }

  @ParameterizedTest
  @CsvSource({
    "FAILOVER, 1000, 6000",
    "FAILOVER, 5000, 12000",
    "TRANSFER, 5000, 12000",
    "RESTART, 500, 6000",
    "RESTART, 5000, 12000",
    "DRIFT, 500, 100"
  })
  void lockAndEntryLastAsLongAsTheirLeaseIsValid(Move move, long skewMillis, long leaseMillis) {
    NodeLimits limits = NodeLimits.TIGHT.withClockSkew(Duration.ofMillis(skewMillis));
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(1), limits, 3, Seeds.next("lease clocks"))) {
      Kv kv = cluster.connect();
      cluster.setUp(new Request.CreateKeyspace(Leases.KEYSPACE, "", RouteRule.tag()));
      Lease rival = kv.lease(Duration.ofHours(1));
      cluster.run(Duration.ofSeconds(3));
      String leader = leaderOfLocks(cluster);
      List<String> others = cluster.nodes().stream().filter(it -> !it.equals(leader)).toList();
      // Any closer to the limit, a node may measure that it is beyond it.
      long edge = skewMillis - 100;
      // No lease exists yet, so no replica holds these steps back as jumps.
      cluster.node(leader).setSkew(-edge);
      cluster.node(others.get(0)).setSkew(0);
      cluster.node(others.get(1)).setSkew(edge);
      // Hybrid time loses an eighth of a second per second, until it meets the leader's clock.
      cluster.run(Duration.ofMillis(17 * skewMillis));

      Lease lease = unrenewedLease(cluster, kv, leaseMillis);
      lease.put(Kv.DEFAULT_KEYSPACE, utf8("entry"), utf8("v"));
      Hold hold = lease.lock("job").tryLock().orElseThrow();
      switch (move) {
        case FAILOVER -> cluster.kill(leader);
        case TRANSFER ->
            ClusterOperations.administer(cluster, Request.Action.BEGIN_MAINTENANCE, leader, 0);
        case RESTART -> {
          cluster.nodes().forEach(cluster::kill);
          cluster.nodes().forEach(cluster::restart);
          cluster.nodes().forEach(node -> cluster.node(node).setSkew(edge));
        }
        case DRIFT -> cluster.node(leader).setSkew(200 - edge);
      }

      int checks = 0;
      while (true) {
        boolean isGranted = rival.lock("job").tryLock().isPresent();
        boolean isPresent = kv.keyspace(Kv.DEFAULT_KEYSPACE).get(utf8("entry")).isPresent();
        if (!hold.isValid()) {
          break;
        }
        assertThat(isGranted).as("granted twice").isFalse();
        assertThat(isPresent).as("the entry is present").isTrue();
        checks++;
        cluster.run(Duration.ofMillis(leaseMillis / 50));
      }
      assertThat(checks).isPositive();
      if (move == Move.TRANSFER) {
        assertThat(leaderOfLocks(cluster)).isNotEqualTo(leader);
      }
      rival.close();
      cluster.run(Duration.ofMillis(2 * skewMillis + 600));
      assertThat(kv.lease(Duration.ofHours(1)).lock("job").tryLock()).isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({"400, false", "800, false", "800, true"})
  void leaseEndsOnTimeWhileOtherCallsBringInAFasterClock(int aheadMillis, boolean takesSnapshots) {
    NodeLimits limits = NodeLimits.TIGHT.withClockSkew(Duration.ofSeconds(1));
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(3), limits, 3, Seeds.next("lease clocks"))) {
      Kv kv = cluster.connect();
      Lease rival = kv.lease(Duration.ofHours(1));
      rival.lock("job").tryLock().orElseThrow().close();
      cluster.run(Duration.ofSeconds(10));
      cluster.nodes().forEach(node -> cluster.node(node).setSkew(aheadMillis));
      cluster.node(leaderOfLocks(cluster)).setSkew(0);
      cluster.run(Duration.ofSeconds(3));

      Hold hold = unrenewedLease(cluster, kv, 3_000).lock("job").tryLock().orElseThrow();
      for (int i = 0; rival.lock("job").tryLock().isEmpty(); i++) {
        assertThat(i).as("rounds until the lock is free").isLessThan(25);
        if (takesSnapshots) {
          kv.read(Set.of(Kv.DEFAULT_KEYSPACE), view -> true);
        } else {
          kv.transact(tx -> {
            for (int key = 0; key < 20; key++) {
              tx.put(Kv.DEFAULT_KEYSPACE, utf8("key" + key), utf8("v"));
            }
            return true;
          });
        }
        cluster.run(Duration.ofMillis(300));
      }
      assertThat(hold.isValid()).isFalse();
    }
  }

  @Test
  void restartedNodeThatHearsOnlyAWrongClockUsesTheAgreedTime() {
    NodeLimits limits = NodeLimits.TIGHT.withClockSkew(Duration.ofSeconds(1));
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), limits, 3, Seeds.next("lease clocks"))) {
      cluster.run(Duration.ofSeconds(1));
      cluster.node("n1").setClock(Duration.ofHours(-1));
      List.of("n2", "n3").forEach(cluster::kill);
      cluster.restart("n2");
      cluster.run(Duration.ofSeconds(3));
      assertThat(Objects.requireNonNull(cluster.node("n2").cluster()).time().skewMillis())
          .isBetween(-2_500L, 2_500L);
    }
  }

  private static String leaderOfLocks(ClusterDriver cluster) {
    cluster.until("the locks to have a leader", () -> shardOfLocks(cluster).leader() != null);
    return Objects.requireNonNull(shardOfLocks(cluster).leader());
  }

  private static ShardMap.Shard shardOfLocks(ClusterDriver cluster) {
    ShardMap shards = cluster.shardMap();
    return shards.shard(shards.keyspace(Leases.KEYSPACE), utf8(""));
  }

  private static Lease unrenewedLease(ClusterDriver cluster, Kv kv, long millis) {
    Renewals renewals = new Renewals(cluster, kv);
    renewals.stop();
    return renewals.lease(Duration.ofMillis(millis));
  }
}
