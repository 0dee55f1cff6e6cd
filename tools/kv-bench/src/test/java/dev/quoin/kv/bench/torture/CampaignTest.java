package dev.quoin.kv.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.testkit.simulation.Simulation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CampaignTest {
  @TempDir Path directory;

  private final List<Long> ran = new ArrayList<>();
  private final Map<Long, Runnable> defects = new HashMap<>();

  private Simulation.Outcome simulate(long seed) {
    ran.add(seed);
    defects.getOrDefault(seed, () -> {}).run();
    return new Simulation.Outcome(seed, 1, 1, 0);
  }

  private boolean run(int seeds) throws Exception {
    ran.clear();
    return new Campaign(
            this::simulate, () -> List.of("Prepare, repeated: Locked"), 1, seeds, directory)
        .run(1, new PrintWriter(new StringWriter()), line -> {});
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
