package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.POOL;
import static dev.quoin.kv.simulation.ClusterOperations.fill;
import static dev.quoin.kv.simulation.ClusterOperations.groups;
import static dev.quoin.kv.simulation.ClusterOperations.holders;
import static dev.quoin.kv.simulation.ClusterOperations.start;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A damaged or stalled replica fails no read. The scrub finds the damage, and the replica is
 * rebuilt.
 */
@Tag("simulation")
class SickReplicaTest {
  private static Cluster node(ClusterDriver cluster, String name) {
    return Objects.requireNonNull(cluster.node(name).cluster());
  }

  private static String leader(ClusterDriver cluster) {
    return Objects.requireNonNull(node(cluster, "n1").shard(groups(cluster, POOL).get(0)).leader());
  }

  private static List<String> followers(ClusterDriver cluster) {
    String leader = leader(cluster);
    return holders(cluster, groups(cluster, POOL).get(0)).stream()
        .filter(name -> !name.equals(leader))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void faultOnTheLeaderFailsNoCallAndHeals(SickReplica.Fault fault) {
    try (ClusterDriver cluster = start(3, 1)) {
      cluster.run(Duration.ofSeconds(4));
      assertThat(new SickReplica(cluster, fault, leader(cluster)).run()).isPositive();
    }
  }

  @ParameterizedTest
  @EnumSource
  void faultOnAFollowerFailsNoCallAndHeals(SickReplica.Fault fault) {
    try (ClusterDriver cluster = start(3, 1)) {
      cluster.run(Duration.ofSeconds(4));
      assertThat(new SickReplica(cluster, fault, followers(cluster).get(0)).run()).isPositive();
    }
  }

  @Test
  void followerThatLosesItsLeaderWhileItsSyncsHangForwardsReads() {
    try (ClusterDriver cluster = SickReplica.start(SimulationOptions.defaults(), 8959)) {
      assertThat(SickReplica.of(cluster).run()).isPositive();
    }
  }

  @Test
  void twoDamagedReplicasAreRebuiltFromTheThird() {
    try (ClusterDriver cluster = start(3, 1)) {
      fill(cluster.client().keyspace(Kv.DEFAULT_KEYSPACE), 20);
      cluster.run(Duration.ofSeconds(2));
      assertThat(cluster.node(leader(cluster)).changeStored("value-7")).isPositive();
      assertThat(cluster.node(followers(cluster).get(0)).changeStored("value-8")).isPositive();

      cluster.run(Duration.ofSeconds(100));
      assertThat(cluster.nodes()).allMatch(name -> node(cluster, name).replicaHealth().isEmpty());
      assertThat(Replicas.areEqual(cluster, Kv.DEFAULT_KEYSPACE)).isTrue();
    }
  }

  @Test
  void shardWithDifferentDamageOnEachReplicaServesAllEntriesAndHeals() {
    try (ClusterDriver cluster = start(3, 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 5);
      cluster.run(Duration.ofSeconds(2));
      for (int i = 1; i <= 3; i++) {
        assertThat(cluster.node("n" + i).changeStored("value-" + i)).isPositive();
      }
      cluster.until(
          "all replicas to be damaged",
          () ->
              cluster.nodes().stream()
                  .noneMatch(name -> node(cluster, name).replicaHealth().isEmpty()));

      for (int i = 1; i <= 3; i++) {
        assertThat(keyspace.get(utf8("key-" + i)).orElseThrow().value())
            .isEqualTo(utf8("value-" + i));
      }
      cluster.until(
          "all replicas to be healthy",
          () ->
              cluster.nodes().stream()
                  .allMatch(name -> node(cluster, name).replicaHealth().isEmpty()));
      assertThat(Replicas.areEqual(cluster, Kv.DEFAULT_KEYSPACE)).isTrue();
      assertThat(ClusterOperations.entries(keyspace)).hasSize(5);
    }
  }

  @Test
  void soleReplicaReportsDamageAndKeepsServingItsOtherEntries() {
    try (ClusterDriver cluster = start(1, 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 20);
      assertThat(cluster.node("n1").changeStored("value-7")).isPositive();

      assertFails(ErrorCode.DAMAGED, () -> keyspace.get(utf8("key-7")));
      cluster.run(Duration.ofSeconds(20));
      assertThat(node(cluster, "n1").replicaHealth()).containsValue(ReplicaHealth.DAMAGED);
      keyspace.put(utf8("key-8"), utf8("new"));
      assertThat(keyspace.get(utf8("key-8")).orElseThrow().value()).isEqualTo(utf8("new"));
    }
  }

  @Test
  void replicaThatStaysStalledIsRebuiltOnASpareNode() {
    try (ClusterDriver cluster = start(4, 1)) {
      long group = groups(cluster, POOL).get(0);
      String hung = followers(cluster).get(0);
      cluster.node(hung).slowSyncs(Duration.ofHours(1).toNanos());
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 5);

      cluster.until("the replica to move", () -> !holders(cluster, group).contains(hung));
      assertThat(holders(cluster, group)).hasSize(3);
      assertThat(fill(keyspace, 10)).hasSize(10);
    }
  }

  @Test
  void leaderWhoseSyncFailsStopsAndTheOtherNodesKeepServing() {
    try (ClusterDriver cluster = start(3, 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      fill(keyspace, 5);
      String failing = leader(cluster);
      cluster.node(failing).failSyncs();
      assertThat(fill(keyspace, 10)).hasSize(10);
      assertThat(cluster.nodes())
          .filteredOn(name -> !cluster.node(name).isRunning())
          .containsExactly(failing);
    }
  }
}
