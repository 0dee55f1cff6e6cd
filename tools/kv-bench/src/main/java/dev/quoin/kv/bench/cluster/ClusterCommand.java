package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.report.Numbers;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench cluster}: parses the options and runs a {@link ClusterComparison}. */
@Command(
    name = "cluster",
    description = {
      "Measures writes and linearizable reads on a cluster, and optionally compares them with"
          + " etcd.",
      "Starts three nodes on this machine unless --endpoints is given. The fsync baseline is"
          + " measured in --data, which should be on the same disk as the stores."
    },
    footer =
        """

        Workloads:
          writes   --clients callers write, each waiting for its response.
          offered  Writes are sent at --rate, regardless of earlier responses.
          single   One caller writes.
          reads    --readers callers read, each waiting for its response.
          threads  --threads threads write, and block on each call. The other loads
                   are asynchronous.
          mixed    Runs last. Writes --mixed-keys keys, and then reads and writes them
                   equally often.

        Quoin is called through KvClient, and etcd through jetcd. Start etcd yourself,
        with empty data directories and fsync enabled.\
        """)
public final class ClusterCommand extends BenchCommand {
  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Nodes of a running cluster to measure. Overwrites keys that start with 'key:'.")
  List<String> endpoints = List.of();

  @Option(
      names = "--etcd",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Members of a running etcd cluster to compare with. Overwrites keys that start with"
              + " 'key:'.")
  List<String> etcd = List.of();

  @Option(names = "--grpc", description = "Also measures Quoin through its gRPC listeners.")
  boolean grpc;

  @Option(
      names = "--workloads",
      split = ",",
      description =
          "Workloads to run: writes, offered, single, reads, threads, mixed or all (default: all).")
  List<String> workloads = List.of("all");

  @Option(names = "--clients", description = "Number of concurrent writers (default: 500).")
  int clients = 500;

  @Option(
      names = "--readers",
      description =
          "Number of concurrent readers, and of clients in the mixed workload (default: 256).")
  int readers = 256;

  @Option(names = "--threads", description = "Number of blocking threads that write (default: 16).")
  int threads = 16;

  @Option(
      names = "--rate",
      description = "Writes sent per second in the offered workload (default: 2000).")
  double rate = 2_000;

  @Option(names = "--keys", description = "Number of keys (default: 10000).")
  int keys = 10_000;

  @Option(
      names = "--mixed-keys",
      description =
          "Number of keys in the mixed workload (default: 100 times --keys, up to a million keys or 256 MiB of values).")
  @Nullable Integer mixedKeys;

  @Option(
      names = "--value-bytes",
      converter = Quantities.InBytes.class,
      description = "Value size in bytes (default: 256).")
  int valueBytes = 256;

  @Option(names = "--nodes", description = "Number of nodes to start (default: 3).")
  int nodes = 3;

  @Mixin final NodeOptions nodeOptions = new NodeOptions();

  @Mixin final TimingOptions timing = new TimingOptions(30);

  @Option(
      names = "--client-threads",
      description = "Number of event loop threads in the Quoin client (default: 1).")
  int clientThreads = 1;

  @Option(
      names = "--etcd-connections",
      description = "Number of connections to each etcd member (default: 1).")
  int etcdConnections = 1;

  @Mixin final OutputOptions output = new OutputOptions();

  @Option(
      names = "--seed",
      description = "Seed for the random values and arrival times (default: 1).")
  long seed = 1;

  @Override
  public Integer call() throws InterruptedException {
    output.validate(this);
    endpoints.forEach(each -> endpoint("--endpoints", each, 7400));
    etcd.forEach(each -> endpoint("--etcd", each, 2379));
    checkRange("--clients", clients, 1, 4_000);
    checkRange("--readers", readers, 1, 4_000);
    check(rate >= 1 && rate <= 1e6, "--rate: %s (expected: 1 to 1000000)", rate);
    checkRange("--keys", keys, 1, 10_000_000);
    checkRange("--value-bytes", valueBytes, 1, 1 << 20);
    checkRange("--threads", threads, 1, 4_000);
    checkRange("--mixed-keys", mixedKeys(), 1, 10_000_000);
    timing.validate(this);
    checkRange("--nodes", nodes, 1, 9);
    nodeOptions.validate(this);
    List<String> settings = nodeOptions.settings();
    check(
        settings.isEmpty() || endpoints.isEmpty(),
        "--set %s cannot be combined with --endpoints, because it applies only to nodes that this"
            + " command starts",
        settings);
    checkRange("--client-threads", clientThreads, 1, 64);
    checkRange("--etcd-connections", etcdConnections, 1, 1_000);
    List<String> known = Workload.STORE_WORKLOADS.stream().map(Workload::text).toList();
    List<String> chosen = select("--workloads", workloads, known);
    List<Workload> loads =
        Workload.STORE_WORKLOADS.stream().filter(each -> chosen.contains(each.text())).toList();
    return measure(new ClusterComparison(this, loads, this::progress)::run);
  }

  int mixedKeys() {
    return mixedKeys != null
        ? mixedKeys
        : Math.min(100 * Math.min(keys, 10_000), (256 << 20) / valueBytes);
  }

  /** Returns the label of a workload in the report. */
  String describe(Workload workload) {
    return switch (workload) {
      case WRITES -> clients + " clients write";
      case OFFERED -> Numbers.count(rate) + " writes/s offered";
      case SINGLE -> "1 client writes";
      case READS -> readers + " clients read";
      case THREADS -> threads + " threads write";
      case MIXED -> readers + " clients read and write";
      case FSYNC -> ClusterComparison.REPLICAS + " files synced";
      case ECHO -> "1 round trip";
    };
  }
}
