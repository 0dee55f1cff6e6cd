package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Reach;
import dev.quoin.kv.testkit.simulation.internal.SimulatedLogins;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A deterministic test of a cluster. Each run is one {@linkplain #scenarios scenario}, and its seed
 * determines every event.
 *
 * <p>In the default scenario, {@code faults}, clients make random calls while nodes, disks, links
 * and requests fail at random. Each seed chooses its faults, workloads and limits. The simulation
 * then reverts all faults, and checks that the clients' results are consistent and that all
 * replicas are equal. In every scenario, half of the seeds have users who must log in.
 */
public final class Simulation {
  private final Scenario scenario;
  private final SimulationOptions options;
  private final Duration length;
  private final int maxShards;

  /** Replaces a seed's choices with those that the caller has made. */
  private final UnaryOperator<Mix> overrides;

  private final Reach reach;

  /**
   * The result of a run that found no violation.
   *
   * @param seed the seed
   * @param calls the number of client calls
   * @param faults the number of attempts to inject a fault
   * @param digest a hash of the run's events, which is the same for the same seed
   */
  public record Outcome(long seed, int calls, int faults, long digest) {}

  /**
   * Creates a simulation in which each seed chooses the numbers of clients.
   *
   * @param length how long faults are injected, in simulated time
   */
  public Simulation(SimulationOptions options, Duration length) {
    this(Scenario.FAULTS, options, length, options.shards(), UnaryOperator.identity(), new Reach());
  }

  private Simulation(
      Scenario scenario,
      SimulationOptions options,
      Duration length,
      int maxShards,
      UnaryOperator<Mix> overrides,
      Reach reach) {
    this.scenario = scenario;
    this.reach = reach;
    this.options = options;
    this.length = length;
    this.maxShards = maxShards;
    this.overrides = overrides;
  }

  /** Returns the names of the scenarios, beginning with the default. */
  public static List<String> scenarios() {
    return Scenario.labels();
  }

  /**
   * Returns a copy that runs a scenario, and shares {@link #unreached} with this instance. All
   * scenarios use the engine, its settings, the log and the door of the options. Only {@code
   * faults} uses the length and the numbers of nodes, shards and clients.
   *
   * @param name one of {@link #scenarios}
   */
  public Simulation scenario(String name) {
    return new Simulation(Scenario.labelled(name), options, length, maxShards, overrides, reach);
  }

  /**
   * Returns a copy with these numbers of clients.
   *
   * @param plain the number of clients that make single-key calls
   * @param ofTransactions the number of clients that run transactions
   */
  public Simulation clients(int plain, int ofTransactions) {
    return new Simulation(
        scenario,
        options,
        length,
        maxShards,
        mix -> mix.withClients(plain, ofTransactions),
        new Reach());
  }

  /**
   * Returns a copy in which each seed chooses the number of shards, from {@code min} to {@code
   * max}.
   */
  public Simulation shards(int min, int max) {
    if (min < 1 || max < min) {
      throw new IllegalArgumentException(
          "min: %s, max: %s (expected: 1 <= min <= max)".formatted(min, max));
    }
    return new Simulation(scenario, options.shards(min), length, max, overrides, new Reach());
  }

  /**
   * Returns the combinations of replicated command, first or repeated delivery, and result that no
   * run of this instance has produced so far. The lines are for people, and their form may change.
   * Thread-safe.
   */
  public List<String> unreached() {
    return reach.unreached();
  }

  /**
   * Runs the simulation for one seed.
   *
   * @throws AssertionError if the run finds a violation; the message includes the timeline
   * @throws IllegalArgumentException if the scenario needs the mmap engine, and the options have
   *     another
   */
  public Outcome run(long seed) {
    SimulationOptions chosen = SimulatedLogins.choose(options, seed);
    return scenario.run(new Scenario.Run(chosen, seed, length, maxShards, overrides, reach));
  }

  /** Runs a check and closes its cluster. A failure gets the seed and the timeline. */
  static <T> T explained(ClusterDriver cluster, long seed, Supplier<T> check) {
    try {
      return check.get();
    } catch (RuntimeException | Error e) {
      throw new AssertionError(
          "seed %s: %s%n%s".formatted(seed, e.getMessage(), cluster.timeline()), e);
    } finally {
      cluster.close();
    }
  }
}
