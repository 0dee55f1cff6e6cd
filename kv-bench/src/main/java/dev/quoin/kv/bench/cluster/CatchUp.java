package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.client.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds a node still for a number of writes and lets it go on: what becomes of the writes of the
 * others while it catches up?
 */
final class CatchUp {
  private static final double WARMUP_SECONDS = 5;
  private static final long STEP_MILLIS = 100;

  private final LocalCluster cluster;
  private final QuoinStore store;
  private final Runner runner;
  private final Consumer<String> progress;

  CatchUp(LocalCluster cluster, QuoinStore store, Runner runner, Consumer<String> progress) {
    this.cluster = cluster;
    this.store = store;
    this.runner = runner;
    this.progress = progress;
  }

  Failures.Outcome run(FailuresPlan plan) throws IOException, InterruptedException {
    ClusterAdmin admin = store.client().admin();
    String node = cluster.nodes().get(cluster.nodes().size() - 1);
    try (Runner.Running writes =
        runner.start(new StoreSubject(store), Operation.SET, plan.clients(), 1)) {
      writes.runFor(WARMUP_SECONDS);
      progress.accept("counting writes");
      double before = rate(writes, () -> false, plan.seconds());
      progress.accept("holding " + node + " still for " + plan.missed() + " writes");
      cluster.pause(node, true);
      long missed = 0;
      while (missed < plan.missed()) {
        missed += next(writes);
      }
      cluster.pause(node, false);
      long begun = System.nanoTime();
      double during = rate(writes, () -> Recovery.isWhole(admin), Double.MAX_VALUE);
      double took = (System.nanoTime() - begun) / 1e9;
      writes.stop();
      return outcome(node, missed, took, before, during);
    }
  }

  /** Something that ends a measurement. */
  private interface End {
    boolean isThere();
  }

  private static double rate(Runner.Running writes, End end, double seconds)
      throws InterruptedException {
    var unused = writes.cut();
    long begun = System.nanoTime();
    long count = 0;
    double took = 0;
    while (took < seconds && (took == 0 || !end.isThere())) {
      count += next(writes);
      took = (System.nanoTime() - begun) / 1e9;
    }
    return count / took;
  }

  private static long next(Runner.Running writes) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
    return writes.cut().getTotalCount();
  }

  private static Failures.Outcome outcome(
      String node, long missed, double took, double before, double during) {
    String told =
        "%s missed %s writes and caught up in %s s; %s writes/s before, %s/s meanwhile"
            .formatted(
                node,
                Numbers.count((double) missed),
                Numbers.digits(took),
                Numbers.count(before),
                Numbers.count(during));
    return new Failures.Outcome(
        told,
        List.of(
            Failures.bar(
                "a node that catches up leaves the others >= 0.8x of their writes",
                during >= 0.8 * before,
                Numbers.ratio(during / before))));
  }
}
