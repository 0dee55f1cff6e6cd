package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.client.ClusterAdmin;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Pauses a node for a number of writes, resumes it, and measures the cluster's write throughput
 * while the node catches up.
 */
record CatchUp(LocalCluster cluster, QuoinStore store, Runner runner, Consumer<String> progress) {
  private static final double WARMUP_SECONDS = 5;
  private static final long STEP_MILLIS = 100;

  /** A node gets this long to catch up, plus ten times the length of its pause. */
  private static final double BASE_TIMEOUT_SECONDS = 120;

  /** Pauses the last node for {@code writeCount} writes, resumes it, and returns a summary. */
  String run(int clients, int writeCount, double seconds) throws IOException, InterruptedException {
    ClusterAdmin admin = store.client().admin();
    String node = cluster.nodes().getLast();
    try (Runner.Running writes = runner.start(store, Operation.SET, clients, 1)) {
      writes.runFor(WARMUP_SECONDS);
      progress.accept("measuring write throughput before the pause");
      double before = rate(writes, () -> false, seconds);
      progress.accept("pausing " + node + " for " + writeCount + " writes");
      cluster.pause(node, true);
      long pausedAt = System.nanoTime();
      long missed = 0;
      while (missed < writeCount) {
        missed += next(writes);
      }
      cluster.pause(node, false);
      long begun = System.nanoTime();
      double timeout = BASE_TIMEOUT_SECONDS + 10 * (begun - pausedAt) / 1e9;
      double during = rate(writes, () -> Recovery.isRecovered(admin), timeout);
      double took = (System.nanoTime() - begun) / 1e9;
      if (took >= timeout) {
        throw cluster.failure(node + " did not catch up within " + Math.round(timeout) + " s");
      }
      writes.stop();
      return "%s was paused for %s writes and caught up in %s s; %s writes/s before the pause, %s during catch-up (%s)"
          .formatted(
              node,
              Numbers.count((double) missed),
              Numbers.digits(took),
              Numbers.count(before),
              Numbers.count(during),
              Numbers.ratio(during / before));
    }
  }

  /** Measures writes per second until the time is up or {@code done} returns true. */
  private double rate(Runner.Running writes, BooleanSupplier done, double seconds)
      throws IOException, InterruptedException {
    var _ = writes.drainLatencies();
    long begun = System.nanoTime();
    long count = 0;
    double took = 0;
    while (took < seconds && (took == 0 || !done.getAsBoolean())) {
      count += next(writes);
      took = (System.nanoTime() - begun) / 1e9;
    }
    return count / took;
  }

  private long next(Runner.Running writes) throws IOException, InterruptedException {
    cluster.checkRunning();
    TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
    return writes.drainLatencies().getTotalCount();
  }
}
