package dev.quoin.kv.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the seeds whose scenario has snapshots, splits and crashes together. */
@Tag("campaign")
class SnapshotSimulationTest {
  private static final int MAX_SHARDS = 4;

  static LongStream seeds() {
    return LongStream.iterate(Long.getLong("quoin.snapshot.first", 1), seed -> seed + 1)
        .filter(
            seed -> {
              Scenario scenario = Scenario.of(seed, 2, MAX_SHARDS);
              return scenario.has(Scenario.Workload.SNAPSHOTS)
                  && scenario.has(Scenario.Workload.SPLITS)
                  && scenario.nodeFaults().contains(RandomFaults.Fault.KILL);
            })
        .limit(Long.getLong("quoin.snapshot.seeds", 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void snapshotsShowOneInstantDuringSplitsAndCrashes(long seed) {
    Simulation simulation =
        new Simulation(SimulationOptions.defaults(), Duration.ofSeconds(5))
            .shards(2, MAX_SHARDS)
            .clients(0, 1);

    assertThat(simulation.run(seed).calls()).isPositive();
  }
}
