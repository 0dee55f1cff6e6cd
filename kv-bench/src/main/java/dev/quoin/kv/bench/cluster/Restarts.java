package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Stops and starts every node, one after the other, while clients write: does a write fail? */
final class Restarts {
  private static final double WARMUP_SECONDS = 3;

  private final LocalCluster cluster;
  private final QuoinStore store;
  private final Runner runner;
  private final Consumer<String> progress;

  Restarts(LocalCluster cluster, QuoinStore store, Runner runner, Consumer<String> progress) {
    this.cluster = cluster;
    this.store = store;
    this.runner = runner;
    this.progress = progress;
  }

  Failures.Outcome run(int clients) throws IOException, InterruptedException {
    try (Runner.Running writes = runner.start(new StoreSubject(store), Operation.SET, clients, 1)) {
      writes.runFor(WARMUP_SECONDS);
      var unused = writes.cut();
      for (String node : cluster.nodes()) {
        progress.accept("restarting " + node);
        cluster.stop(node);
        cluster.restart(node);
        Recovery.await(store.client().admin());
      }
      writes.stop();
      Histogram latencies = writes.cut();
      String problem = writes.firstProblem();
      String told =
          "restart of all %s nodes under %s clients: %s writes, p99 %s ms, at most %s ms; %s failed%s"
              .formatted(
                  cluster.nodes().size(),
                  clients,
                  Numbers.count((double) latencies.getTotalCount()),
                  Numbers.digits(latencies.getValueAtPercentile(99) / 1e6),
                  Numbers.digits(latencies.getMaxValue() / 1e6),
                  writes.errors(),
                  problem == null ? "" : ", the first as " + problem);
      return new Failures.Outcome(
          told,
          List.of(
              Failures.bar(
                  "rolling restart: no write fails after the client's own retries",
                  writes.errors() == 0,
                  writes.errors() + " failed")));
    }
  }
}
