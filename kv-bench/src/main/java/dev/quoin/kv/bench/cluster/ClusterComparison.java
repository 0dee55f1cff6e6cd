package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.transports.EchoFloor;
import dev.quoin.kv.bench.workload.Directories;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cluster benchmark and prints its report. All stores stay up throughout, and they run
 * each workload back to back.
 */
final class ClusterComparison {
  private final ClusterPlan plan;
  private final Consumer<String> progress;
  private final List<Row> measurements = new ArrayList<>();

  ClusterComparison(ClusterPlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path directory = plan.nodeOptions().createDirectory();
    Map<String, String> header = Machine.describe(directory);
    try {
      if (plan.endpoints().isEmpty()) {
        progress.accept("starting " + plan.nodes() + " node(s)");
        try (LocalCluster cluster = plan.nodeOptions().start(plan.nodes(), directory)) {
          compare(cluster.endpoints(), directory, header);
        }
      } else {
        compare(plan.endpoints(), directory, header);
      }
    } finally {
      Directories.remove(directory);
    }
    report(header, out);
    return measurements.stream().allMatch(row -> row.metrics().problem() == null);
  }

  private void compare(List<String> endpoints, Path directory, Map<String, String> header)
      throws IOException, InterruptedException {
    Runner runner = new Runner(new Payload(plan.keys(), plan.valueBytes(), plan.seed()));
    try (EchoFloor echo = EchoFloor.start("64m", directory.resolve("echo.log"));
        Store quoinStore = new QuoinStore(endpoints, plan.clientThreads(), runner.payload());
        @Nullable Store etcd =
            plan.etcd().isEmpty()
                ? null
                : new EtcdStore(plan.etcd(), plan.etcdConnections(), runner.payload())) {
      List<StoreTarget> stores = new ArrayList<>(List.of(new StoreTarget(quoinStore)));
      if (etcd != null) {
        stores.add(new StoreTarget(etcd));
      }
      describe(header, stores);
      for (StoreTarget store : stores) {
        progress.accept("writing the keys to " + store);
        runner.fill(store);
      }
      ClusterRun run = new ClusterRun(plan, runner, Platform.system().clock());
      // Round 0 warms up the JIT compilers, and its results are discarded.
      for (int round = 0; round <= plan.timing().rounds(); round++) {
        List<Row> rows = round == 0 ? new ArrayList<>() : measurements;
        double seconds = plan.timing().seconds(round);
        for (Workload workload : plan.workloads()) {
          progress.accept(TimingOptions.label(round) + ": " + plan.describe(workload));
          for (StoreTarget store : stores) {
            rows.add(
                new Row(
                    new Row.Key(workload, store.store().name()),
                    run.run(store, workload, seconds, plan.seed() + round)));
          }
          if (workload == Workload.SINGLE) {
            floors(runner, echo, directory, rows);
          }
        }
      }
    }
  }

  private void floors(Runner runner, EchoFloor echo, Path directory, List<Row> rows)
      throws IOException, InterruptedException {
    // The baselines run for the normal measurement time, even during the burn-in.
    double seconds = plan.timing().seconds(1);
    int record = runner.payload().key(0).length + plan.valueBytes();
    rows.add(
        new Row(
            new Row.Key(Workload.FSYNC, Row.Key.FLOOR),
            FsyncFloor.run(directory, ClusterPlan.REPLICAS, record, seconds)));
    rows.add(
        new Row(
            new Row.Key(Workload.ECHO, Row.Key.FLOOR),
            runner.run(echo, Operation.ECHO, 1, 1, plan.timing().warmupSeconds(), seconds)));
  }

  private void describe(Map<String, String> header, List<StoreTarget> stores) {
    for (StoreTarget store : stores) {
      header.put(store.store().name(), store.store().describe());
    }
    if (plan.endpoints().isEmpty()) {
      header.put("nodes", plan.nodeOptions().describe(plan.nodes()));
    }
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes (random letters), random keys"
            .formatted(plan.keys(), plan.valueBytes()));
    header.put("runs", plan.timing().describe());
    header.put(
        "latencies",
        "µs from request to response; for the offered load, from the scheduled send time");
    header.put("servers", "CPU time of the whole machine, excluding the load generator");
  }

  private void report(Map<String, String> header, PrintWriter out) throws IOException {
    Map<Row.Key, List<LoadMetrics>> rounds = new LinkedHashMap<>();
    for (Row row : measurements) {
      rounds.computeIfAbsent(row.key(), key -> new ArrayList<>()).add(row.metrics());
    }
    Map<Row.Key, LoadMetrics> medians = new LinkedHashMap<>();
    rounds.forEach((key, metrics) -> medians.put(key, LoadMetrics.median(metrics)));
    ClusterReport report =
        new ClusterReport(
            header,
            plan,
            medians.entrySet().stream().map(row -> new Row(row.getKey(), row.getValue())).toList(),
            ClusterRatios.of(plan, medians));
    plan.output().print(report.text(), report.json(measurements), out);
  }
}
