package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.Figures;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.spi.runtime.Clock;

/** Runs one workload of one store. */
final class ClusterRun {
  private final ClusterPlan plan;
  private final Runner runner;
  private final Clock clock;

  ClusterRun(ClusterPlan plan, Runner runner, Clock clock) {
    this.plan = plan;
    this.runner = runner;
    this.clock = clock;
  }

  /**
   * Runs it.
   *
   * @param seconds how long it is measured
   * @param seed says when requests are due in an open loop
   */
  Figures run(StoreSubject store, Workload workload, double seconds, long seed)
      throws InterruptedException {
    return switch (workload) {
      case WRITES -> closed(store, Operation.SET, plan.clients(), seconds);
      case OFFERED ->
          new OfferedWrites(clock, runner.payload().keyCount(), plan.rate(), plan.warmupSeconds())
              .run(store, seconds, seed);
      case SINGLE -> closed(store, Operation.SET, 1, seconds);
      case READS -> closed(store, Operation.GET, plan.readers(), seconds);
      case FSYNC, ECHO -> throw new IllegalArgumentException(workload + " is of no store");
    };
  }

  private Figures closed(StoreSubject store, Operation operation, int clients, double seconds)
      throws InterruptedException {
    return runner.run(store, operation, clients, 1, plan.warmupSeconds(), seconds);
  }
}
