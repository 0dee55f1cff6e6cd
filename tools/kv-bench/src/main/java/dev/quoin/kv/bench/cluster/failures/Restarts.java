package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import java.io.IOException;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Performs a rolling restart while clients write, and counts the writes that fail. */
record Restarts(LocalCluster cluster, QuoinStore store, Runner runner, Consumer<String> progress) {
  private static final double WARMUP_SECONDS = 3;

  /** Restarts every node and returns a summary. */
  String run(int clients) throws IOException, InterruptedException {
    try (Runner.Running writes = runner.start(store, Operation.SET, clients, 1)) {
      writes.runFor(WARMUP_SECONDS);
      var _ = writes.drainLatencies();
      for (String node : cluster.nodes()) {
        progress.accept("restarting " + node);
        cluster.stop(node);
        cluster.restart(node);
        Recovery.await(store.client().admin());
      }
      writes.stop();
      Histogram latencies = writes.drainLatencies();
      String problem = writes.firstProblem();
      return "rolling restart of %s nodes with %s clients: %s writes, p99 %s ms, max %s ms; %s failed%s"
          .formatted(
              cluster.nodes().size(),
              clients,
              Numbers.count((double) latencies.getTotalCount()),
              Numbers.digits(latencies.getValueAtPercentile(99) / 1e6),
              Numbers.digits(latencies.getMaxValue() / 1e6),
              writes.errors(),
              problem == null ? "" : ", first error: " + problem);
    }
  }
}
