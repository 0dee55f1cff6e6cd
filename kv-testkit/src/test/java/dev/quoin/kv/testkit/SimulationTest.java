package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.Simulation;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Whole clusters in simulated worlds, in which everything fails that can. */
class SimulationTest {
  private static final Duration LENGTH = Duration.ofSeconds(5);

  /** A cluster in which a fault often stops only some of the shards. */
  static final SimulationOptions WIDE = SimulationOptions.usual().nodes(5).shards(4);

  @Test
  void theSameSeedBringsAboutTheSameRun() {
    Simulation simulation = new Simulation(SimulationOptions.usual(), LENGTH);
    Simulation.Outcome first = simulation.run(1);
    assertThat(simulation.run(1)).isEqualTo(first);
    assertThat(simulation.run(2).digest()).isNotEqualTo(first.digest());
  }

  @Test
  void whateverHappensAllAnswersCanBeTrue() {
    long seed = Seeds.next("a simulated cluster");
    Simulation simulation = new Simulation(SimulationOptions.usual(), LENGTH);
    LongStream.range(0, Seeds.rounds(30)).parallel().forEach(i -> simulation.run(seed + i));
  }

  @Test
  void rangeDeletionsReportTrueCountsAndOutcomesWhileSomeShardsAreDown() {
    long seed = Seeds.next("range deletions");
    Simulation simulation = new Simulation(WIDE, LENGTH).clients(0, 0);
    LongStream.range(0, Seeds.rounds(3)).parallel().forEach(i -> simulation.run(seed + i));
  }
}
