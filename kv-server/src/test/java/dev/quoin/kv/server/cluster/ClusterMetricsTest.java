package dev.quoin.kv.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.ClusterMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();

  private double gauge(String name) {
    return registry.get("quoin.raft." + name).tag("node", FakeCluster.NODE).gauge().value();
  }

  @Test
  void clusterGaugesReportReplicaCountsReplicationLagAndRaftLogSize(@TempDir Path directory) {
    try (ClusterFixture fixture = new ClusterFixture(directory)) {
      new ClusterMetrics(registry).watch(fixture.cluster);
      assertThat(gauge("replicas")).isEqualTo(FakeCluster.SHARDS);
      assertThat(gauge("leaders")).isEqualTo(FakeCluster.SHARDS);
      assertThat(gauge("commit.lag")).isEqualTo(1);
      assertThat(gauge("apply.lag")).isEqualTo(1);
      assertThat(gauge("log.bytes")).isEqualTo(1_000);
    }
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
    try (FakeCluster cluster = new FakeCluster()) {
      new ClusterMetrics(registry).watch(cluster);
      assertThat(List.of("coordinated", "behind", "suspects", "comparison.age.seconds"))
          .map(name -> registry.get("quoin.eventual." + name).gauge().value())
          .containsExactly(3.0, 4.0, 1.0, 7.0);
    }
  }
}
