package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.simulation.scenario.Simulation;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs whole simulated clusters under random faults. */
@Tag("extended")
class SimulationTest {
  private static final Duration LENGTH = Duration.ofSeconds(5);

  /** A cluster in which a fault often stops only some of the shards. */
  static final SimulationOptions WIDE = SimulationOptions.defaults().nodes(5).shards(4);

  @ParameterizedTest
  @MethodSource("dev.quoin.kv.simulation.scenario.Simulation#scenarios")
  @Tag("integration")
  void scenarioRepeatsItsSeedAndUsesTheOptions(String scenario) {
    Set<String> used = new HashSet<>();
    SimulationOptions observed =
        SimulationMutants.engine(
                SimulationMutants.log(
                    SimulationOptions.defaults(), Map.of("sync", noting("log", used))),
                Map.of("write", noting("engine", used)))
            .door(handler ->
                (context, request, responder) -> {
                  used.add("door");
                  handler.handle(context, request, responder);
                });
    Simulation simulation = new Simulation(observed, LENGTH).scenario(scenario);
    long seed = Seeds.next("a repeated run");

    Simulation.Outcome first = simulation.run(seed);

    assertThat(first.calls()).isPositive();
    assertThat(used).containsExactlyInAnyOrder("log", "engine", "door");
    assertThat(simulation.run(seed)).isEqualTo(first);
    // Flipping one bit turns the users on or off.
    assertThat(simulation.run(seed ^ 2).digest()).isNotEqualTo(first.digest());
  }

  @Test
  void leaseWithSeveralLocksRepeatsItsSeed() {
    long seed = Seeds.next("a lease with several locks");

    assertThat(LongStream.range(0, 3).map(run -> digestOfLocking(seed)).distinct()).hasSize(1);
  }

  private static long digestOfLocking(long seed) {
    Duration time = Duration.ofSeconds(2);
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), seed)) {
      try (Lease lease = cluster.client().lease(time)) {
        for (char name = 'a'; name <= 'l'; name++) {
          var _ = lease.lock("account/" + name).lock(time);
        }
        cluster.run(time);
      }
      return cluster.digest();
    }
  }

  private static Proxies.Interceptor noting(String part, Set<String> used) {
    return (original, arguments) -> {
      used.add(part);
      return original.call(arguments);
    };
  }

  @Test
  void unknownScenarioIsRejectedWithTheKnownNames() {
    assertThatThrownBy(
            () -> new Simulation(SimulationOptions.defaults(), LENGTH).scenario("Repair"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Repair", "faults, ordinary", "sick-replica");
  }

  @Test
  void scenarioThatChangesMmapFilesRejectsAnotherEngine() {
    SimulationOptions options = SimulationOptions.defaults().engine(new LmdbEngineFactory());

    assertThatThrownBy(() -> new Simulation(options, LENGTH).scenario("repair").run(1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("needs the mmap engine");
  }

  @Test
  void clientHistoriesStayConsistentInAFewSeeds() {
    long seed = Seeds.next("a simulated cluster");
    Simulation simulation = new Simulation(SimulationOptions.defaults(), LENGTH).shards(1, 4);
    LongStream.range(0, 3).parallel().forEach(i -> simulation.run(seed + i));
  }

  @Test
  void clusterSimulationFailsWhenANodeStopsWithoutAnInjectedFault() {
    AtomicBoolean isBroken = new AtomicBoolean();
    SimulationOptions options =
        SimulationMutants.log(
            SimulationOptions.defaults(),
            Map.of(
                "sync",
                (original, arguments) -> {
                  if (isBroken.getAndSet(false)) {
                    throw new IllegalStateException("a defect in the log");
                  }
                  return original.call(arguments);
                }));
    try (VirtualCluster cluster =
        VirtualCluster.start(options, Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      isBroken.set(true);

      assertThatThrownBy(() -> keyspace.put(utf8("key"), utf8("value")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll("stopped without an injected cause", "a defect in the log");
    }
  }

  @Test
  void writeAboveTheLogRecordLimitFailsWithoutStoppingANode() {
    int limit = 64 << 10;
    SimulationOptions options =
        SimulationMutants.log(
            SimulationOptions.defaults(), Map.of("maxRecordBytes", (original, none) -> limit));
    try (VirtualCluster cluster =
        VirtualCluster.start(options, Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);

      assertThatThrownBy(() -> keyspace.put(utf8("key"), utf8("v".repeat(limit))))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
      assertThat(keyspace.get(utf8("key"))).isEmpty();
    }
  }

  @Test
  void rangeDeletionAccuratelyReportsWhatItDeletedWhileSomeShardsAreDown() {
    long seed = Seeds.next("a simulated cluster");
    Simulation simulation = new Simulation(WIDE, LENGTH).clients(0, 0);
    LongStream.range(0, Seeds.rounds(3)).parallel().forEach(i -> simulation.run(seed + i));
  }
}
