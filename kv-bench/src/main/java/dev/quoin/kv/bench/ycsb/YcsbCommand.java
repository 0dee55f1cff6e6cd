package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.Scratch;
import dev.quoin.kv.bench.cluster.LocalCluster;
import dev.quoin.kv.bench.report.Machine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench ycsb}: reads the options and hands over to {@link YcsbComparison}. */
@Command(
    name = "ycsb",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Runs YCSB's workloads A to F, embedded or on a cluster, beside other bindings.")
final class YcsbCommand extends BenchCommand {
  private static final String CLUSTER = "cluster";

  @Option(
      names = "--stores",
      split = ",",
      description =
          "mmap, rocks, lmdb (embedded), cluster (three nodes, started here) or all (default: mmap,rocks).")
  @Nullable List<String> stores;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Nodes that run already, instead of the default stores; their keyspaces usertable* are written.")
  List<String> endpoints = List.of();

  @Option(
      names = "--binding",
      paramLabel = "CLASS",
      description = "Another binding; KV_CLASSPATH names its jars. May be repeated.")
  List<String> bindings = List.of();

  @Option(
      names = "-p",
      paramLabel = "NAME=VALUE",
      description = "A property of YCSB or of a binding; {data} stands for a new directory.")
  Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = "--workloads",
      split = ",",
      description = "Some of a to f, or all (default: all).")
  List<String> workloads = List.of("all");

  @Option(
      names = "--records",
      description = "Records of ten fields of 100 bytes (default: 100000).")
  int records = 100_000;

  @Option(names = "--threads", description = "Threads of the client (default: 8).")
  int threads = 8;

  @Option(names = "--seconds", description = "How long a workload runs at most (default: 10).")
  int seconds = 10;

  @Option(names = "--repeats", description = "Rounds, interleaved (default: 3).")
  int repeats = 3;

  @Option(names = "--heap", description = "Heap of each process, as for -Xmx (default: 512m).")
  String heap = "512m";

  @Option(
      names = "--data",
      description = "Where stores are made and removed (default: a new directory here).")
  @Nullable Path data;

  @Override
  public Integer call() throws InterruptedException {
    List<String> usual = endpoints.isEmpty() ? List.of("mmap", "rocks") : List.of();
    List<String> ours =
        stores == null
            ? usual
            : some("--stores", stores, List.of("mmap", "rocks", "lmdb", CLUSTER));
    endpoints.forEach(each -> endpoint("--endpoints", each, 7400));
    List<String> asked =
        some(
            "--workloads",
            workloads.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
            Arrays.stream(Mix.values()).map(Mix::text).sorted().toList());
    within("--threads", threads, 1, 1_000);
    within("--records", records, Math.max(2, threads), 1_000_000_000);
    within("--seconds", seconds, 1, 3_600);
    within("--repeats", repeats, 1, 1_000);
    checkHeap(heap);
    for (String binding : bindings) {
      check(
          ClassLoader.getSystemResource(binding.replace('.', '/') + ".class") != null,
          "--binding: %s (expected: a class in the jars that KV_CLASSPATH names)",
          binding);
    }
    for (String name : properties.keySet()) {
      check(
          !name.startsWith("quoin."),
          "-p %s (expected: --stores, --endpoints or --data instead)",
          name);
      check(
          !Set.of("db", "recordcount", "threadcount", "maxexecutiontime").contains(name),
          "-p %s (expected: --binding, --records, --threads or --seconds instead)",
          name);
    }
    List<Mix> mixes =
        Arrays.stream(Mix.values()).filter(mix -> asked.contains(mix.text())).toList();
    return measure(out -> run(ours, mixes, out));
  }

  private boolean run(List<String> ours, List<Mix> mixes, PrintWriter out)
      throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.in(data);
        @Nullable LocalCluster cluster =
            ours.contains(CLUSTER)
                ? LocalCluster.start(3, "mmap", heap, List.of(), scratch.path())
                : null) {
      Map<String, Map<String, String>> all = new LinkedHashMap<>();
      for (String store : ours) {
        Map<String, String> its = properties(QuoinBinding.class.getName());

        its.putAll(
            cluster != null && store.equals(CLUSTER)
                ? Map.of(QuoinBinding.ENDPOINTS, String.join(",", cluster.endpoints()))
                : Map.of(QuoinBinding.DATA, YcsbComparison.DIRECTORY, QuoinBinding.ENGINE, store));
        all.put(store, its);
      }
      if (!endpoints.isEmpty()) {
        Map<String, String> its = properties(QuoinBinding.class.getName());
        its.put(QuoinBinding.ENDPOINTS, String.join(",", endpoints));
        all.put("endpoints", its);
      }
      bindings.forEach(binding -> all.put(binding, properties(binding)));
      YcsbComparison comparison = new YcsbComparison(all, heap, scratch.path(), this::progress);
      for (int round = 0; round < repeats; round++) {
        comparison.round(mixes, seconds);
      }
      out.print(comparison.report(header(scratch.path())));
      out.flush();
      return comparison.isComplete();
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
                records, threads, heap, properties.isEmpty() ? "YCSB's defaults" : properties));
    header.put("durability", "each store's default; the cluster syncs on a majority");
    header.put(
        "runs",
        "median of %s round(s) of %s s, each in a new JVM; YCSB counts warm-up, opening and closing"
            .formatted(repeats, seconds));
    return header;
  }
}
