package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();

  /** A gauge refers to its object weakly, so the test must hold it. */
  private final Cluster cluster = cluster();

  /** Returns a cluster that supports only the queries of these gauges. */
  private static Cluster cluster() {
    Map<String, Object> answers =
        Map.of(
            "node",
            "n1",
            "logBytes",
            1_000L,
            "replicas",
            List.of(leader(1), leader(2)),
            "eventualStatus",
            Map.of(
                "carts",
                new EventualPoolStatus(4, 2, 0, List.of("n3"), Duration.ofSeconds(7), 0, 0, 0),
                "new",
                new EventualPoolStatus(4, 1, 4, List.of("n3"), null, 0, 0, 0)));
    return (Cluster)
        Proxy.newProxyInstance(
            Cluster.class.getClassLoader(),
            new Class<?>[] {Cluster.class},
            (proxy, method, arguments) -> answers.get(method.getName()));
  }

  private static ReplicaStatus leader(long group) {
    return new ReplicaStatus(
        group, "main", ReplicaStatus.Role.LEADER, "n1", 1, 9, 8, 7, 0, 100, false);
  }

  private double gauge(String name) {
    return registry.get("quoin.raft." + name).tag("node", "n1").gauge().value();
  }

  @Test
  void clusterGaugesReportReplicaCountsReplicationLagAndRaftLogSize() {
    new ClusterMetrics(registry).watch(cluster);
    assertThat(gauge("replicas")).isEqualTo(2);
    assertThat(gauge("leaders")).isEqualTo(2);
    assertThat(gauge("commit.lag")).isEqualTo(1);
    assertThat(gauge("apply.lag")).isEqualTo(1);
    assertThat(gauge("log.bytes")).isEqualTo(1_000);
  }

  @Test
  void raftEventsAreRecordedInTimersAndCounters() {
    ClusterMetrics metrics = new ClusterMetrics(registry);
    metrics.logSynced(1_000_000);
    metrics.applied(3, 5);
    metrics.readRound(2, 5);
    metrics.proposed(20, 100);
    metrics.ledBy(1, null, 2);
    metrics.ledBy(1, "n1", 2);
    assertThat(registry.get("quoin.raft.log.sync").timer().count()).isEqualTo(1);
    assertThat(registry.get("quoin.raft.apply").timer().count()).isEqualTo(1);
    assertThat(registry.get("quoin.raft.read.round").timer().count()).isEqualTo(1);
    assertThat(registry.get("quoin.raft.entry.commands").summary().totalAmount()).isEqualTo(20);
    assertThat(registry.get("quoin.raft.leader.changes").counter().count()).isEqualTo(1);
  }

  @Test
  void clusterGaugesReportTheReplicationStatusOfEventuallyConsistentPools() {
    new ClusterMetrics(registry).watch(cluster);
    assertThat(List.of("coordinated", "behind", "suspects", "comparison.age.seconds"))
        .map(name -> registry.get("quoin.eventual." + name).gauge().value())
        .containsExactly(3.0, 4.0, 1.0, 7.0);
  }
}
