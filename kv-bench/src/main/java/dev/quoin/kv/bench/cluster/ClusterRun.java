package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.spi.runtime.Clock;

/** Runs one workload against one store. */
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
   * Runs the workload and returns its metrics.
   *
   * @param seconds the measurement time, excluding the warm-up
   * @param seed the seed for the arrival times of an open-loop workload
   */
  LoadMetrics run(StoreTarget store, Workload workload, double seconds, long seed)
      throws InterruptedException {
    return switch (workload) {
      case WRITES -> closed(store, Operation.SET, plan.clients(), seconds);
      case OFFERED ->
          new OfferedWrites(
                  clock, runner.payload().keyCount(), plan.rate(), plan.timing().warmupSeconds())
              .run(store, seconds, seed);
      case SINGLE -> closed(store, Operation.SET, 1, seconds);
      case READS -> closed(store, Operation.GET, plan.readers(), seconds);
      case FSYNC, ECHO ->
          throw new IllegalArgumentException(
              workload + " is a baseline and cannot run against a store");
    };
  }

  private LoadMetrics closed(StoreTarget store, Operation operation, int clients, double seconds)
      throws InterruptedException {
    return runner.run(store, operation, clients, 1, plan.timing().warmupSeconds(), seconds);
  }
}
