package dev.quoin.kv.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three processes compete while they pause, and while their cluster is partitioned. */
@Tag("simulation")
class LeaderTaskSearchTest {
  @Test
  void tokensRiseForOneSeed() {
    tokensRiseAndSomeProcessLeadsAgain(1);
  }

  @SeedSearch(seeds = 30)
  void tokensRiseAndSomeProcessLeadsAgain(long seed) {
    try (Testbed testbed = Testbed.start(SimulationOptions.defaults(), seed)) {
      SplittableRandom random = testbed.newRandom();
      List<Long> tokens = new ArrayList<>();
      List<Testbed.ClientProcess> leaders = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        Testbed.ClientProcess process = testbed.startProcess(transport -> transport);
        Pauses pauses = new Pauses(process.platform());
        LeaderTask.Work work =
            token -> {
              tokens.add(token);
              leaders.add(process);
              // A simulated wait does not end at an interrupt, so the function polls for it.
              while (!Thread.interrupted() && !pauses.isClosed()) {
                pauses.pause(Duration.ofMillis(50));
              }
              leaders.remove(process);
            };
        var _ =
            LeaderTask.of(process.kv(), "chief", work)
                .leaseTime(Duration.ofSeconds(1))
                .platform(process.platform())
                .start();
      }

      for (int round = 0; round < 2; round++) {
        testbed.runWithPartitionsAndSplits(Duration.ofSeconds(random.nextInt(2, 6)));
        testbed.run(Duration.ofSeconds(10));
        testbed.until("one process to lead", () -> leaders.size() == 1);

        // The simulated client keeps renewing for a paused process, so its nodes stop too.
        int terms = tokens.size();
        Testbed.ClientProcess leader = leaders.get(0);
        leader.pause();
        testbed.cluster().nodes().forEach(testbed.cluster()::pause);
        testbed.run(Duration.ofSeconds(5));
        testbed.cluster().nodes().forEach(testbed.cluster()::resume);
        testbed.until("another process to lead", () -> tokens.size() > terms);
        leader.resume();
        testbed.until("the old leader to stop", () -> leaders.size() == 1);
      }
      assertThat(tokens).hasSizeGreaterThanOrEqualTo(3).isSorted().doesNotHaveDuplicates();
    }
  }
}
