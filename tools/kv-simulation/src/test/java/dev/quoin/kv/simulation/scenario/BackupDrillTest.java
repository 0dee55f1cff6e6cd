package dev.quoin.kv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.backup.BackupSchedule;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.simulation.check.SimulatedLocation;
import dev.quoin.kv.simulation.scenario.BackupDrill.Step;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDisks;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scheduled backups of simulated clusters. */
@Tag("simulation")
class BackupDrillTest {
  private static void run(long seed, Step... steps) {
    try (BackupDrill drill = new BackupDrill(SimulationOptions.defaults(), seed)) {
      assertThat(drill.run(List.of(steps)).calls()).isPositive();
    }
  }

  @Test
  void clusterThatIsRolledBackDoesNotContinueTheArchive() {
    run(1, Step.ROLLBACK);
  }

  @Test
  void copyOfAClusterIsRefusedUntilItTakesOver() {
    run(1, Step.TAKE_OVER);
  }

  @Test
  void poolThatIsCreatedAfterTheClocksStepBackIsArchived() {
    try (BackupDrill drill = new BackupDrill(SimulationOptions.defaults(), 1)) {
      drill.setClocks(Duration.ofSeconds(30));
      assertThat(drill.run(List.of(Step.CLOCK_STEP, Step.NEW_POOL)).calls()).isPositive();
    }
  }

  @Test
  void restoredClusterContinuesTheBackupsOfASplitPool() {
    run(2, Step.SPLIT, Step.DISASTER);
  }

  @Test
  void nodesReportThatTheCatalogLeaderTakesNoBackups() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults().shards(1), 1)) {
      String leader = BackupDrill.leader(cluster);
      SimulatedNode other = cluster.node(leader.equals("n3") ? "n2" : "n3");
      other.kill();
      other.setBackupsAtStart(config(new SimulatedLocation()));
      other.start();

      cluster.until("a report", () -> other.facts().all().containsKey("backup_problem"));

      assertThat(other.facts().all().get("backup_problem")).contains("no node writes backups");
    }
  }

  @Test
  void failoverLeavesNoGapInTheArchive() {
    SimulatedLocation location = new SimulatedLocation();
    SimulationOptions options = SimulationOptions.defaults();
    try (ClusterDriver founded = ClusterDriver.start(options, 1);
        ClusterDriver cluster =
            founded.fork(
                ClusterDisks.of(founded),
                options,
                ClusterDriver.QUICK_LAYOUT,
                node -> node.setBackupsAtStart(config(location)));
        Backups backups = location.open(cluster.world())) {
      cluster.run(Duration.ofSeconds(5));
      cluster.kill(BackupDrill.leader(cluster));
      Instant killed = backups.latest().moment();
      cluster.run(Duration.ofSeconds(6));

      assertThat(backups.windows())
          .singleElement()
          .matches(window -> window.last().isAfter(killed));
    }
  }

  private static BackupConfig config(SimulatedLocation location) {
    BackupSchedule daily = BackupSchedule.every(Duration.ofDays(1));
    return new BackupConfig(
        platform -> location,
        new BackupSchedule(daily.next(), Duration.ofSeconds(1), daily.retention(), daily.rate()),
        null,
        Path.of("/trials"));
  }
}
