package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.simulation.scenario.Simulation.Outcome;
import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The kinds of simulated runs. Each takes the engine, the log and the request handlers from its
 * options. All but {@link #FAULTS} choose their own numbers of nodes and shards.
 */
enum Scenario {
  FAULTS(FaultSearch::run),
  ORDINARY(OrdinaryService::run),
  OUTAGE(run -> run.drill(ShardOutage::start, it -> ShardOutage.of(it).run())),
  OPERATOR(run -> run.drill(ImpatientOperator::start, it -> ImpatientOperator.of(it).run())),
  SICK_REPLICA(run -> run.onMmap().drill(SickReplica::start, it -> SickReplica.of(it).run())),
  REPAIR(run -> run.onMmap().drill(RepairDrill::start, it -> RepairDrill.of(it).run())),
  OVERFILL(run -> run.onMmap().drill(Overfill::start, it -> new Overfill(it).run())),
  EVENTUAL(run -> run.onMmap().drill(EventualDrill::start, it -> new EventualDrill(it).run())),
  BACKUP(run -> BackupDrill.run(run.options(), run.seed())),
  DROP(run -> run.drill(DropDrill::start, it -> new DropDrill(it).run()));

  /** Starts the cluster that a scenario needs. */
  interface Starter {
    ClusterDriver start(SimulationOptions options, long seed);
  }

  /**
   * The parameters of one run.
   *
   * @param length how long {@link #FAULTS} injects faults
   * @param maxShards the most shards that it chooses; the options have the fewest
   * @param overrides replaces its choices with those that the caller has made
   */
  record Run(
      SimulationOptions options,
      long seed,
      Duration length,
      int maxShards,
      UnaryOperator<Mix> overrides,
      Reach reach) {

    /** Rejects other engines, for a scenario that depends on the files and sizes of mmap. */
    Run onMmap() {
      if (!options.engine().name().equals(new MmapEngineFactory().name())) {
        throw new IllegalArgumentException(
            "this scenario needs the mmap engine, but the options have " + options.engine().name());
      }
      return this;
    }

    /** Runs a check that injects one fault and returns its number of calls. */
    Outcome drill(Starter starter, ToIntFunction<ClusterDriver> check) {
      return on(
          starter.start(options, seed),
          cluster -> new Outcome(seed, check.applyAsInt(cluster), 1, cluster.digest()));
    }

    /** Runs a check and closes its cluster. */
    Outcome on(ClusterDriver cluster, Function<ClusterDriver, Outcome> check) {
      cluster.world().measure(reach);
      return Simulation.explained(cluster, seed, () -> check.apply(cluster));
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  private final Function<Run, Outcome> body;

  Scenario(Function<Run, Outcome> body) {
    this.body = body;
  }

  static List<String> labels() {
    return Stream.of(values()).map(Scenario::label).toList();
  }

  static Scenario labelled(String label) {
    int at = labels().indexOf(label);
    if (at < 0) {
      throw new IllegalArgumentException(
          "scenario: %s (expected: one of %s)".formatted(label, labels()));
    }
    return values()[at];
  }

  private String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Outcome run(Run run) {
    return body.apply(run);
  }
}
