package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class LogSizeTest {
  @Test
  void raftLogIsTruncatedAfterAFewLargeWrites() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = write(cluster, 60);
      assertThat(cluster.nodes()).allMatch(node -> logBytes(cluster, node) < 100_000);
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::restart);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(60);
    }
  }

  @Test
  void raftLogRetainsEntriesForAStoppedNodeUpToASizeLimit() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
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

  enum Trouble {
    STOPPED,
    FULL,
    FULL_AFTER_AN_ABSENCE,
    SLOW_DISK,
    SLOW_COPY
  }

  @ParameterizedTest
  @EnumSource
  void logStaysWithinItsLimitWhateverKeepsAReplicaBehind(Trouble trouble) {
    try (ClusterDriver cluster =
        startWithoutPeriodicSnapshots(NodeLimits.TIGHT.bytes(), 256 << 10)) {
      SimulatedNode troubled = cluster.node("n3");
      if (trouble == Trouble.FULL_AFTER_AN_ABSENCE || trouble == Trouble.SLOW_COPY) {
        cluster.kill("n3");
        write(cluster, 60);
        cluster.restart("n3");
      }
      switch (trouble) {
        case STOPPED -> cluster.kill("n3");
        case FULL -> troubled.fillDisk(0);
        case FULL_AFTER_AN_ABSENCE -> troubled.resizeDisk(0);
        case SLOW_DISK -> troubled.slowSyncs(Duration.ofSeconds(10).toNanos());
        case SLOW_COPY ->
            cluster.world().links().set("n1", "n3", 0, Duration.ofMillis(400).toNanos());
      }
      cluster.run(Duration.ofSeconds(1));

      long peak = peakOfTheHealthyLogs(cluster, 10_000);

      long writtenInTwoSeconds = 20 * 10_000;
      assertThat(peak).isLessThan(4 * NodeLimits.TIGHT.bytes() + writtenInTwoSeconds);
    }
  }

  @Test
  @Tag("integration")
  void logDoesNotGrowIntoTheSpaceThatWritesNeed() {
    try (ClusterDriver cluster = startWithoutPeriodicSnapshots(64 << 20, 9 << 20)) {
      // The reserve takes 64 MiB of this.
      List.of("n1", "n2").forEach(node -> cluster.node(node).resizeDisk(130 << 20));
      cluster.node("n3").fillDisk(0);
      cluster.run(Duration.ofSeconds(1));

      assertThat(peakOfTheHealthyLogs(cluster, 300_000)).isLessThan(33 << 20);
    }
  }

  private static ClusterDriver startWithoutPeriodicSnapshots(long logBytes, int fileBytes) {
    ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults()
                .shards(1)
                .log((directory, platform) ->
                    MmapLog.open(
                        MmapLogOptions.at(directory)
                            .withPlatform(platform)
                            .withFileBytes(fileBytes))),
            new NodeLimits(logBytes, 10_000),
            3,
            Seeds.next("a simulated cluster"));
    write(cluster, 1);
    new Operator(cluster).makeLeader("n1");
    return cluster;
  }

  /** Overwrites one key ten times a second for 20 seconds. */
  private static long peakOfTheHealthyLogs(ClusterDriver cluster, int valueBytes) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    long peak = 0;
    for (int i = 0; i < 200; i++) {
      keyspace.put(utf8("report"), Bytes.copyOf(new byte[valueBytes]));
      cluster.run(Duration.ofMillis(100));
      peak = Math.max(peak, Math.max(logBytes(cluster, "n1"), logBytes(cluster, "n2")));
    }
    return peak;
  }

  private static Keyspace write(ClusterDriver cluster, int count) {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < count; i++) {
      keyspace.put(utf8("k" + i), Bytes.copyOf(new byte[10_000]));
    }
    cluster.run(Duration.ofSeconds(3));
    return keyspace;
  }

  private static long logBytes(ClusterDriver cluster, String node) {
    return Objects.requireNonNull(cluster.node(node).cluster()).logBytes();
  }
}
