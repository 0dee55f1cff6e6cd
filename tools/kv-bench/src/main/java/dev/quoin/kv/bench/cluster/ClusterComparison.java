package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.store.BlockingWriters;
import dev.quoin.kv.bench.cluster.store.EtcdStore;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.LoadTarget;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.bench.transports.ProtocolTarget;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cluster benchmark and prints its report. All stores stay up throughout, and they run
 * each workload back to back.
 */
final class ClusterComparison {
  /** The replication factor, which is also the number of writers in the fsync baseline. */
  static final int REPLICAS = 3;

  /** The store name under which the baselines are reported. */
  static final String FLOOR = "floor";

  /** The approximate number of bytes that a log record adds to its key and value. */
  private static final int FRAMING_BYTES = 64;

  private final ClusterCommand options;
  private final List<Workload> workloads;
  private final Consumer<String> progress;
  private final Rounds rounds;

  ClusterComparison(ClusterCommand options, List<Workload> workloads, Consumer<String> progress) {
    this.options = options;
    this.workloads = workloads;
    this.progress = progress;
    this.rounds = new Rounds(progress);
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header;
    try (ScratchDirectory scratch = options.nodeOptions.scratch()) {
      Path directory = scratch.path();
      header = Machine.describe(directory);
      if (options.endpoints.isEmpty()) {
        progress.accept("starting " + options.nodes + " node(s)");
        try (LocalCluster cluster = options.nodeOptions.start(options.nodes, directory)) {
          compare(cluster.endpoints(), directory, header);
        }
      } else {
        compare(options.endpoints, directory, header);
      }
    }
    List<Ratio> ratios = ClusterRatios.of(options, rounds);
    Report report =
        new Report(header)
            .results(
                "loads",
                rounds.medians(),
                List.of(Label.LOAD, Label.STORE),
                Report.LOAD_METRICS,
                false)
            .problems()
            .ratios(ratios);
    options.output.print(report.toString(), JsonReport.of(header, rounds, ratios, json -> {}), out);
    return rounds.isComplete();
  }

  private void compare(List<String> endpoints, Path directory, Map<String, String> header)
      throws IOException, InterruptedException {
    List<Workload> others = workloads.stream().filter(each -> each != Workload.MIXED).toList();
    if (!others.isEmpty()) {
      compare(others, options.keys, endpoints, directory, header);
    }
    // Last, so that its keys do not burden the other workloads.
    if (workloads.contains(Workload.MIXED)) {
      compare(List.of(Workload.MIXED), options.mixedKeys(), endpoints, directory, header);
      header.put("mixed", "half reads and half writes, on " + options.mixedKeys() + " keys");
    }
  }

  private void compare(
      List<Workload> loads,
      int keys,
      List<String> endpoints,
      Path directory,
      Map<String, String> header)
      throws IOException, InterruptedException {
    Runner runner = new Runner(new Payload(keys, options.valueBytes, options.seed));
    try (ProtocolTarget echo = ProtocolTarget.echo("64m", directory.resolve("echo.log"));
        QuoinStore quoinStore = new QuoinStore(endpoints, options.clientThreads, runner.payload());
        @Nullable QuoinStore grpc =
            options.grpc ? quoinStore.overGrpc(options.clientThreads) : null;
        @Nullable EtcdStore etcd =
            options.etcd.isEmpty()
                ? null
                : new EtcdStore(options.etcd, options.etcdConnections, runner.payload())) {
      List<Store> stores = new ArrayList<>(List.of(quoinStore));
      header.put(QuoinStore.NAME, quoinStore.describe());
      if (grpc != null) {
        header.put(QuoinStore.GRPC_NAME, grpc.describe());
        stores.add(grpc);
      }
      if (etcd != null) {
        header.put(EtcdStore.NAME, etcd.describe());
        stores.add(etcd);
      }
      describe(header);
      for (Store store : stores) {
        if (!store.equals(grpc)) {
          progress.accept("writing the keys to " + store);
          runner.fill(store);
        }
      }

      rounds.run(
          0,
          options.timing.rounds(),
          round -> {
            for (Workload workload : loads) {
              rounds.progress(options.describe(workload));
              for (Store store : stores) {
                add(workload, store.toString(), measure(runner, store, workload, round));
              }
              if (workload == Workload.SINGLE) {
                floors(runner, echo, directory);
              }
            }
          });
    }
  }

  private void add(Workload workload, String store, Result result) {
    String load = options.describe(workload);
    rounds.add(
        result.with(Map.of(Label.WORKLOAD, workload.text(), Label.LOAD, load, Label.STORE, store)));
  }

  private void floors(Runner runner, LoadTarget echo, Path directory)
      throws IOException, InterruptedException {
    // The baselines run for the normal measurement time, even during the burn-in.
    double seconds = options.timing.seconds(1);
    double warmup = options.timing.warmupSeconds();
    int record = runner.payload().key(0).length + options.valueBytes;
    Phase.Totals syncs = Floors.fsync(directory, REPLICAS, record + FRAMING_BYTES, seconds);
    add(Workload.FSYNC, FLOOR, Result.of(syncs.latencies(), syncs.seconds(), 0, null));
    add(Workload.ECHO, FLOOR, runner.run(echo, Operation.ECHO, 1, 1, warmup, seconds));
  }

  private void describe(Map<String, String> header) {
    if (options.endpoints.isEmpty()) {
      header.put("nodes", options.nodeOptions.describe(options.nodes));
    }
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes (random letters), random keys"
            .formatted(options.keys, options.valueBytes));
    header.put("runs", options.timing.describe());
    header.put(
        "latencies",
        "µs from request to response; for the offered load, from the scheduled send time");
    header.put("servers", "CPU time of the whole machine, excluding the load generator");
  }

  private Result measure(Runner runner, Store store, Workload workload, int round)
      throws InterruptedException {
    double warmup = options.timing.warmupSeconds();
    double seconds = options.timing.seconds(round);
    return switch (workload) {
      case WRITES -> runner.run(store, Operation.SET, options.clients, 1, warmup, seconds);
      case OFFERED ->
          new OfferedWrites(Platform.system().clock(), options.keys, options.rate, warmup)
              .run(store, seconds, options.seed + round);
      case SINGLE -> runner.run(store, Operation.SET, 1, 1, warmup, seconds);
      case READS -> runner.run(store, Operation.GET, options.readers, 1, warmup, seconds);
      case THREADS ->
          runner.run(
              new BlockingWriters(store), Operation.SET, options.threads, 1, warmup, seconds);
      case MIXED ->
          runner.run(store.halfReads(), Operation.SET, options.readers, 1, warmup, seconds);
      case FSYNC, ECHO ->
          throw new IllegalArgumentException(
              workload + " is a baseline and cannot run against a store");
    };
  }
}
