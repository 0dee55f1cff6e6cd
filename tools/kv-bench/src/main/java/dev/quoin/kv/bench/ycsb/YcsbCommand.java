package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.EngineOptions;
import dev.quoin.kv.bench.ProcessOptions;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench ycsb}: runs each YCSB workload on every store. */
@Command(
    name = "ycsb",
    description =
        "Runs YCSB workloads A to F on embedded engines or a cluster, and optionally on other YCSB"
            + " bindings.",
    footer =
        """

        Runs the client of YCSB 0.17.0 with the binding
        dev.quoin.kv.bench.ycsb.QuoinBinding. A record is stored as one value.
        Updating one field takes a read and a compare-and-set, which are retried on
        conflict. With -p writeallfields=true, an update is a plain put.

        With -p target=N, YCSB makes N calls per second. The rows "intended-" then
        count latency from when a call was due.

        To compare with RocksDB's own binding, add its jars to KV_CLASSPATH and pass:
          --binding site.ycsb.db.rocksdb.RocksDBClient -p 'rocksdb.dir={data}'\
        """)
public final class YcsbCommand extends BenchCommand {
  private static final String CLUSTER = "cluster";

  /** In a property value, stands for a directory that is recreated for each load phase. */
  private static final String DIRECTORY = "{data}";

  @Option(
      names = "--stores",
      split = ",",
      description =
          "Stores to measure: embedded engines as in kv bench engines, cluster (three local nodes) or all"
              + " (default: mmap,rocks).")
  @Nullable List<String> stores;

  @Mixin final EngineOptions engineOptions = new EngineOptions();

  @Option(
      names = "--durability",
      description =
          "Durability of writes to an embedded engine: none, buffered or sync (default: buffered).")
  String durability = "buffered";

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Nodes of a running cluster to measure instead of the default stores. Writes to the"
              + " keyspaces usertable*, and does not delete them.")
  List<String> endpoints = List.of();

  @Option(
      names = "--binding",
      paramLabel = "CLASS",
      description =
          "Another YCSB binding to compare with. Add its jars to KV_CLASSPATH. May be repeated.")
  List<String> bindings = List.of();

  @Option(
      names = "-p",
      paramLabel = "NAME=VALUE",
      description =
          "A property for YCSB or a binding. In the value, {data} is replaced by a temporary"
              + " directory.")
  Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = "--workloads",
      split = ",",
      description = "Workloads to run: a to f, or all (default: all).")
  List<String> workloads = List.of("all");

  @Option(
      names = "--records",
      description = "Number of records, each with ten fields of 100 bytes (default: 100000).")
  int records = 100_000;

  @Option(names = "--threads", description = "Number of client threads (default: 8).")
  int threads = 8;

  @Option(
      names = "--seconds",
      converter = Quantities.InWholeSeconds.class,
      description = "Time limit per workload, in seconds (default: 10).")
  int seconds = 10;

  @Option(names = "--repeats", description = "Number of interleaved rounds (default: 3).")
  int repeats = 3;

  @Mixin final ProcessOptions process = new ProcessOptions();

  /** Each store that has not failed, with properties that override those of the workload. */
  private final Map<String, Map<String, String>> running = new LinkedHashMap<>();

  private final Rounds rounds = new Rounds(this::progress);
  private int loads;

  @Override
  public Integer call() throws InterruptedException {
    Contenders contenders =
        engineOptions.contenders(this, stores == null ? List.of() : stores, false);
    Map<String, Map<String, String>> engines = engines(contenders);
    List<String> known = Stream.concat(engines.keySet().stream(), Stream.of(CLUSTER)).toList();
    List<String> defaults = endpoints.isEmpty() ? List.of("mmap", "rocks") : List.of();
    Set<String> quoinStores =
        new LinkedHashSet<>(stores == null ? defaults : select("--stores", stores, known));
    quoinStores.addAll(contenders.added());
    endpoints.forEach(each -> endpoint("--endpoints", each, 7400));
    List<String> requested =
        select(
            "--workloads",
            workloads.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
            Arrays.stream(Mix.values()).map(Mix::text).sorted().toList());
    checkRange("--threads", threads, 1, 1_000);
    checkRange("--records", records, Math.max(2, threads), 1_000_000_000);
    checkRange("--seconds", seconds, 1, 3_600);
    checkRange("--repeats", repeats, 1, 1_000);
    process.validate(this);
    for (String binding : bindings) {
      check(
          ClassLoader.getSystemResource(binding.replace('.', '/') + ".class") != null,
          "--binding: class %s was not found; add its jar to KV_CLASSPATH",
          binding);
    }
    for (String name : properties.keySet()) {
      check(
          !name.startsWith("quoin."),
          "-p cannot set %s; use --stores, --engine, --set, --durability, --endpoints or --data instead",
          name);
      check(
          !Set.of("db", "recordcount", "threadcount", "maxexecutiontime").contains(name),
          "-p cannot set %s; use --binding, --records, --threads or --seconds instead",
          name);
    }
    List<Mix> mixes =
        Arrays.stream(Mix.values()).filter(mix -> requested.contains(mix.text())).toList();
    return measure(out -> run(quoinStores, engines, mixes, out));
  }

  /** Returns the binding's properties for each engine that has the chosen durability. */
  private Map<String, Map<String, String>> engines(Contenders contenders) {
    check(
        durability.matches("(?i)none|buffered|sync"),
        "--durability: %s (expected: none, buffered or sync)",
        durability);
    Durability level = Durability.valueOf(durability.toUpperCase(Locale.ROOT));
    Map<String, Map<String, String>> engines = new LinkedHashMap<>();
    for (ContenderKind kind : contenders.all().values()) {
      if (kind.role() == ContenderKind.Role.ENGINE && kind.supports(level)) {
        Map<String, String> own = new HashMap<>();
        own.put(QuoinBinding.DATA, DIRECTORY);
        own.put(QuoinBinding.ENGINE, kind.name());
        own.put(QuoinBinding.DURABILITY, durability);
        own.put(QuoinBinding.CLASSES, String.join(",", contenders.classes()));
        contenders.settings().forEach((name, value) -> own.put(QuoinBinding.SET + name, value));
        engines.put(kind.name(), own);
      }
    }
    return engines;
  }

  private boolean run(
      Set<String> quoinStores,
      Map<String, Map<String, String>> engines,
      List<Mix> mixes,
      PrintWriter out)
      throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.in(process.data());
        @Nullable LocalCluster cluster =
            quoinStores.contains(CLUSTER)
                ? LocalCluster.start(3, "mmap", process.heap(), List.of(), scratch.path())
                : null) {
      for (String store : quoinStores) {
        Map<String, String> storeProperties = properties(QuoinBinding.class.getName());

        storeProperties.putAll(
            cluster != null && store.equals(CLUSTER)
                ? Map.of(QuoinBinding.ENDPOINTS, String.join(",", cluster.endpoints()))
                : Objects.requireNonNull(engines.get(store)));
        running.put(store, storeProperties);
      }
      if (!endpoints.isEmpty()) {
        Map<String, String> storeProperties = properties(QuoinBinding.class.getName());
        storeProperties.put(QuoinBinding.ENDPOINTS, String.join(",", endpoints));
        running.put("endpoints", storeProperties);
      }
      bindings.forEach(binding -> running.put(binding, properties(binding)));
      rounds.run(1, repeats, round -> round(mixes, scratch.path()));
      out.print(
          new Report(header(scratch.path()))
              .results(
                  "workloads (ops/s covers all calls of a workload)",
                  rounds.medians(),
                  List.of(Label.WORKLOAD, Label.STORE, Label.CALL),
                  List.of(Metric.RATE, Metric.MEASURED, Metric.P50, Metric.P95, Metric.P99),
                  true)
              .problems());
      out.flush();
      return rounds.isComplete();
    }
  }

  private void round(List<Mix> mixes, Path directory) throws IOException, InterruptedException {
    boolean loaded = false;
    for (Mix mix : mixes) {
      if (!loaded) {
        Directories.remove(directory.resolve("stores"));
        loads++;
        runAll("load", Map.of("dotransactions", "false"), directory);
      }
      Map<String, String> all = new HashMap<>(mix.properties());
      all.put("maxexecutiontime", Integer.toString(seconds));
      // YCSB extends its key range by the expected number of inserts and redraws keys that do not
      // exist yet, so workload E needs a lower count.
      all.put("operationcount", mix == Mix.E ? "1000000" : "1000000000");
      runAll(mix.name(), all, directory);
      loaded = !mix.inserts();
    }
  }

  private void runAll(String workload, Map<String, String> workloadProperties, Path directory)
      throws IOException, InterruptedException {
    for (Map.Entry<String, Map<String, String>> store : new LinkedHashMap<>(running).entrySet()) {
      String name = store.getKey();
      rounds.progress(workload + ": " + name);
      Path data =
          Files.createDirectories(directory.resolve("stores").resolve(name.replace(':', '+')));
      Map<String, String> all = new TreeMap<>(workloadProperties);
      all.put("workload", "site.ycsb.workloads.CoreWorkload");
      all.put("table", "usertable" + loads);
      all.put("hdrhistogram.percentiles", "50,95,99");
      all.put("measurement.interval", properties.containsKey("target") ? "both" : "op");
      store
          .getValue()
          .forEach((key, value) -> all.put(key, value.replace(DIRECTORY, data.toString())));
      Map<Label, String> labels = Map.of(Label.WORKLOAD, workload, Label.STORE, name);
      try {
        YcsbRun.of(all, process.heap(), directory.resolve("ycsb.log"))
            .forEach(result -> rounds.add(result.with(labels)));
      } catch (IOException e) {
        running.remove(name);
        rounds.add(Result.failed(e.getMessage() + "; later workloads were skipped").with(labels));
      }
    }
  }

  private Map<String, String> properties(String binding) {
    Map<String, String> all = new HashMap<>(properties);
    all.put("db", binding);
    all.put("recordcount", Integer.toString(records));
    all.put("threadcount", Integer.toString(threads));
    return all;
  }

  private Map<String, String> header(Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put(
        "data",
        "%s records, %s threads, heap %s; properties: %s"
            .formatted(
                records,
                threads,
                process.heap(),
                properties.isEmpty() ? "YCSB's defaults" : properties));
    header.put(
        "durability",
        durability.toUpperCase(Locale.ROOT)
            + " for an embedded engine, and the default of any other store; the cluster syncs each write on a majority of the nodes");
    header.put(
        "runs",
        "medians of %s round(s) of %s s, each in a new JVM; YCSB's timings include warm-up, but not opening and closing the store"
            .formatted(repeats, seconds));
    return header;
  }
}
