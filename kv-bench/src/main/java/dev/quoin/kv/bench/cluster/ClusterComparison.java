package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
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
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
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

      // Round 0 warms up the JIT compilers, and its results are discarded.
      for (int round = 0; round <= plan.timing().rounds(); round++) {
        List<Row> rows = round == 0 ? new ArrayList<>() : measurements;
        for (Workload workload : plan.workloads()) {
          progress.accept(TimingOptions.label(round) + ": " + plan.describe(workload));
          for (StoreTarget store : stores) {
            LoadMetrics metrics = measure(runner, store, workload, round);
            rows.add(new Row(new Row.Key(workload, store.store().name()), metrics));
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

  private LoadMetrics measure(Runner runner, StoreTarget store, Workload workload, int round)
      throws InterruptedException {
    double warmup = plan.timing().warmupSeconds();
    double seconds = plan.timing().seconds(round);
    return switch (workload) {
      case WRITES -> runner.run(store, Operation.SET, plan.clients(), 1, warmup, seconds);
      case OFFERED ->
          new OfferedWrites(Platform.system().clock(), plan.keys(), plan.rate(), warmup)
              .run(store, seconds, plan.seed() + round);
      case SINGLE -> runner.run(store, Operation.SET, 1, 1, warmup, seconds);
      case READS -> runner.run(store, Operation.GET, plan.readers(), 1, warmup, seconds);
      case FSYNC, ECHO ->
          throw new IllegalArgumentException(
              workload + " is a baseline and cannot run against a store");
    };
  }

  /**
   * Measures the latency of an fsync, which is the lower bound for a replicated write. One thread
   * per replica repeatedly appends a record to a separate file and syncs it.
   */
  private static final class FsyncFloor {
    private static final long MAX_LATENCY_NANOS = 60_000_000_000L;

    /** The approximate number of bytes that a log record adds to its key and value. */
    private static final int FRAMING_BYTES = 64;

    /** Runs the measurement in a directory, which should be on the same disk as the stores. */
    static LoadMetrics run(Path directory, int writers, int recordBytes, double seconds)
        throws IOException, InterruptedException {
      ConcurrentHistogram latencies = new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
      ExecutorService threads = Executors.newFixedThreadPool(writers);
      try {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
          Path file = directory.resolve("fsync-" + i);
          all.add(
              CompletableFuture.runAsync(
                  () -> write(file, recordBytes + FRAMING_BYTES, end, latencies), threads));
        }
        all.forEach(CompletableFuture::join);
      } finally {
        threads.shutdown();
      }
      return LoadMetrics.of(latencies, seconds, Double.NaN, Double.NaN, 0, null);
    }

    private static void write(Path file, int bytes, long end, ConcurrentHistogram latencies) {
      ByteBuffer content = ByteBuffer.allocateDirect(bytes);
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        for (long start = System.nanoTime(); start - end < 0; ) {
          channel.write(content.clear());
          channel.force(false);
          long now = System.nanoTime();
          latencies.recordValue(Math.min(now - start, MAX_LATENCY_NANOS));
          start = now;
        }
        Files.delete(file);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
