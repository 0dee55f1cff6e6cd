package dev.quoin.kv.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.kv.simulation.scenario.Simulation;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("campaign")
@Tag("mutants")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class SimulationMutantsTest {
  private static final int SEEDS = 200;
  private static final Duration LENGTH = Duration.ofSeconds(5);

  static Iterable<String> mutants() {
    return SimulationMutants.all().keySet();
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void clusterSimulationDetectsEachDeliberatelyInjectedBug(String mutant) {
    SimulationOptions broken = SimulationMutants.all().get(mutant);
    check(mutant, broken, SimulationOptions.defaults(), run -> run.clients(5, 0));
  }

  static Iterable<String> mutantsOfTransactions() {
    return SimulationMutants.ofTransactions().keySet();
  }

  @ParameterizedTest
  @MethodSource("mutantsOfTransactions")
  void clusterSimulationDetectsEachDeliberatelyInjectedTransactionBug(String mutant) {
    SimulationOptions broken = SimulationMutants.ofTransactions().get(mutant);
    check(mutant, broken, SimulationMutants.FOR_TRANSACTIONS, run -> run.clients(0, 4));
  }

  static Iterable<String> mutantsOfResources() {
    return SimulationMutants.ofResources().keySet();
  }

  @ParameterizedTest
  @MethodSource("mutantsOfResources")
  void ordinaryServiceDetectsEachLeak(String mutant) {
    SimulationOptions broken = SimulationMutants.ofResources().get(mutant);
    check(mutant, broken, SimulationOptions.defaults(), run -> run.scenario("ordinary"));
  }

  @Test
  void clusterSimulationDetectsAWriteOutcomeWronglyGuessedFromItsErrorCode() {
    SimulationOptions broken = SimulationTest.WIDE.door(SimulationMutants::inferringOutcomes);
    check(
        "an outcome is inferred from a code",
        broken,
        SimulationTest.WIDE,
        run -> run.clients(0, 0));
  }

  private static void check(
      String mutant,
      SimulationOptions broken,
      SimulationOptions intact,
      UnaryOperator<Simulation> workload) {
    Simulation simulation = workload.apply(new Simulation(broken, LENGTH));
    MutantSeeds seeds = new MutantSeeds();
    long last = seeds.of(mutant);
    OptionalLong catching =
        LongStream.concat(LongStream.of(last), LongStream.rangeClosed(1, SEEDS))
            .distinct()
            .filter(seed -> catches(mutant, simulation, seed))
            .findFirst();

    assertThat(catching).as("a seed up to %d that catches \"%s\"", SEEDS, mutant).isPresent();
    assertThatCode(() -> workload.apply(new Simulation(intact, LENGTH)).run(catching.getAsLong()))
        .as("seed %d without the defect", catching.getAsLong())
        .doesNotThrowAnyException();
    seeds.record(mutant, catching.getAsLong());
  }

  private static boolean catches(String mutant, Simulation simulation, long seed) {
    try {
      simulation.run(seed);
      return false;
    } catch (AssertionError e) {
      String[] lines = String.valueOf(e.getMessage()).split("\n", 2);
      System.out.printf("[simulation] %s: caught by %s%n", mutant, lines[0]);
      return true;
    }
  }
}
