package dev.quoin.kv.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.simulation.scenario.Simulation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CampaignTest {
  private static final List<String> ALL = List.of("faults", "repair");

  @TempDir Path directory;

  private final List<Long> ran = new ArrayList<>();
  private final Map<Long, Runnable> defects = new HashMap<>();

  private final StringWriter out = new StringWriter();
  private List<String> selected = ALL;

  private Simulation.Outcome simulate(String scenario, long seed) {
    ran.add(seed);
    defects.getOrDefault(seed, () -> {}).run();
    return new Simulation.Outcome(seed, 1, 1, 0);
  }

  private boolean run(int seeds) throws Exception {
    return run(new Campaign.Limits(1, 1 + seeds, null));
  }

  private boolean run(Campaign.Limits limits) throws Exception {
    ran.clear();
    return new Campaign(
            this::simulate,
            () -> List.of("Prepare, repeated: Locked"),
            new Rotation(ALL, selected),
            limits,
            "kv torture --simulated",
            directory)
        .run(1, new PrintWriter(out), line -> {});
  }

  @Test
  void campaignWhoseTimeIsOverEndsOnceEveryScenarioHasRun() throws Exception {
    assertThat(run(new Campaign.Limits(1, Long.MAX_VALUE, Duration.ZERO))).isTrue();

    assertThat(ran).hasSizeBetween(2, 3);
    assertThat(out.toString()).containsPattern("faults +[12] ").containsPattern("repair +[12] ");
  }

  @Test
  void resumedCampaignRunsAllItsFailedSeedsAlthoughItsTimeIsOver() throws Exception {
    selected = List.of("repair");
    for (long seed = 1; seed <= 3; seed++) {
      defects.put(
          seed,
          () -> {
            throw new AssertionError("a write was lost");
          });
    }
    run(3);
    defects.remove(1L);

    assertThat(run(new Campaign.Limits(1, Long.MAX_VALUE, Duration.ZERO))).isFalse();
    assertThat(ran).containsExactly(1L, 2L, 3L);
  }

  @Test
  void campaignEndsWithAReplayCommandForEachViolation() throws Exception {
    selected = List.of("repair");
    for (long seed : List.of(1L, 3L)) {
      defects.put(
          seed,
          () -> {
            throw new AssertionError("a write was lost");
          });
    }

    assertThat(run(3)).isFalse();
    assertThat(out.toString().lines().map(String::strip))
        .filteredOn(line -> line.startsWith("kv "))
        .containsExactly(
            "kv torture --simulated --scenario repair --seed 1 --seeds 1",
            "kv torture --simulated --scenario repair --seed 3 --seeds 1");
    assertThat(directory.resolve("seed-3-repair.txt")).content().contains("a write was lost");
  }

  @Test
  void campaignDoesNotResumeFromTheProgressOfOtherScenarios() throws Exception {
    run(2);
    selected = List.of("repair");

    run(3);
    assertThat(ran).containsExactly(1L, 2L, 3L);
  }

  @Test
  void scenariosGetEquallyManySeedsOfEveryRemainder() {
    Rotation rotation = new Rotation(ALL, ALL);
    List<Long> seeds =
        LongStream.range(-100, 100)
            .filter(seed -> rotation.scenarioOf(seed).equals("faults"))
            .boxed()
            .toList();

    assertThat(seeds).hasSize(100);
    assertThat(seeds.stream().map(seed -> Math.floorMod(seed, 8)).distinct()).hasSize(8);
  }

  @Test
  void finishedCampaignRunsAgain() throws Exception {
    run(2);

    assertThat(run(2)).isTrue();
    assertThat(ran).containsExactly(1L, 2L);
  }

  @Test
  void resumedCampaignRunsItsFailedSeedsAgain() throws Exception {
    defects.put(
        2L,
        () -> {
          throw new AssertionError("a write was lost");
        });
    assertThat(run(3)).isFalse();

    assertThat(run(5)).isFalse();
    assertThat(ran).containsExactly(2L, 4L, 5L);
  }

  @Test
  void replayOfTheFirstSeedKeepsTheProgressOfALongerCampaign() throws Exception {
    run(3);
    run(1);
    assertThat(ran).containsExactly(1L);

    run(4);
    assertThat(ran).containsExactly(4L);
  }

  @Test
  void unexpectedExceptionIsAViolationAndTheOtherSeedsStillRun() throws Exception {
    defects.put(
        1L,
        () -> {
          throw new IllegalStateException("no node started");
        });

    assertThat(run(2)).isFalse();
    assertThat(ran).containsExactly(1L, 2L);
    assertThat(directory.resolve("seed-1.txt")).content().contains("no node started");
  }

  @Test
  void campaignSavesWhatItNeverReached() throws Exception {
    run(1);

    assertThat(directory.resolve("unreached.txt")).hasContent("Prepare, repeated: Locked");
  }
}
