package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.RecordStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench sqlite}: compares the tables and queues of an embedded store with SQLite. */
@Command(
    name = "sqlite",
    description = {
      "Compares an embedded store with SQLite: inserts, reservations, jobs and index lookups, from"
          + " one thread and from many.",
      "Both run in this process, and sync each commit."
    })
public final class SqliteCommand extends BenchCommand {
  private static final int VALUE_BYTES = 256;
  private static final String QUOIN = "quoin";
  private static final String SQLITE = "sqlite";

  @Option(names = "--clients", description = "Number of concurrent threads (default: 16).")
  int clients = 16;

  @Option(
      names = "--data",
      description = "Parent of the temporary data directory (default: the current directory).")
  @Nullable Path data;

  @Mixin final TimingOptions timing = new TimingOptions(10);

  @Mixin final OutputOptions output = new OutputOptions();

  private final Rounds rounds = new Rounds(this::progress);

  /** One round of a workload. */
  private interface Load {
    Result run(double seconds) throws IOException, InterruptedException;
  }

  @Override
  public Integer call() throws InterruptedException {
    checkRange("--clients", clients, 2, 1_000);
    timing.validate(this);
    output.validate(this);
    return measure(this::run);
  }

  private boolean run(PrintWriter out) throws IOException, InterruptedException {
    Bytes body = new Payload(1, VALUE_BYTES, 1).valueBytes(0);
    try (ScratchDirectory scratch = ScratchDirectory.in(data);
        Kv kv = EmbeddedKv.open(scratch.path().resolve(QUOIN));
        Sqlite sqlite = Sqlite.open(scratch.path().resolve("sqlite.db"), clients)) {
      RecordStore store = RecordStore.of(kv, "records");
      Map<String, Load> own =
          loads(
              QuoinOrders.open(store, "orders"),
              new QuoinShop(kv),
              Jobs.Queue.of(store.queue("jobs", Codec.bytes())),
              body);
      Map<String, Load> peer =
          loads(
              new SqliteOrders(sqlite, "orders"),
              new SqliteShop(sqlite),
              new SqliteJobs(sqlite),
              body);
      rounds.run(
          0,
          timing.rounds(),
          round -> {
            for (String load : own.keySet()) {
              run(load, QUOIN, own, round);
              run(load, SQLITE, peer, round);
            }
          });
      Map<String, String> header = Machine.describe(scratch.path());
      header.put(QUOIN, "default settings: mmap, SYNC; values of " + VALUE_BYTES + " B");
      header.put(SQLITE, sqlite.describe());
      header.put("runs", timing.describe());
      report(header, own.keySet().stream().map(this::ratio).toList(), out);
      return rounds.isComplete();
    }
  }

  private Map<String, Load> loads(
      GrowingOrders orders, Reservations.Shop shop, Jobs.Queue queue, Bytes body)
      throws IOException {
    OrderLoads table = new OrderLoads(orders, body);
    Reservations reservations = new Reservations(shop, body);
    Map<String, Load> loads = new LinkedHashMap<>();
    for (int count : List.of(clients, 1)) {
      BlockingClients threads = new BlockingClients(count, timing.warmupSeconds());
      String suffix = count == 1 ? ", 1 thread" : ", " + count + " threads";
      loads.put("insert" + suffix, seconds -> table.inserts(threads, seconds));
      loads.put("reservation" + suffix, seconds -> reservations.run(threads, seconds));
      loads.put("job" + suffix, new Jobs(queue, body, threads)::run);
      loads.put("index lookup" + suffix, seconds -> table.lookups(threads, seconds));
    }
    return loads;
  }

  private void run(String load, String store, Map<String, Load> loads, int round)
      throws IOException, InterruptedException {
    rounds.progress(load + " on " + store);
    Result result = Objects.requireNonNull(loads.get(load)).run(timing.seconds(round));
    rounds.add(result.with(labels(load, store)));
  }

  private static Map<Label, Object> labels(String load, String store) {
    return Map.of(Label.LOAD, load, Label.STORE, store);
  }

  private Ratio ratio(String load) {
    return Ratio.of(
        load + ": Quoin / SQLite",
        Metric.RATE,
        rounds,
        rounds.median(labels(load, QUOIN)),
        rounds.median(labels(load, SQLITE)));
  }

  private void report(Map<String, String> header, List<Ratio> ratios, PrintWriter out)
      throws IOException {
    List<Metric> metrics = List.of(Metric.RATE, Metric.P50, Metric.P95, Metric.P99, Metric.MAX);
    Report report =
        new Report(header)
            .results("loads", rounds.medians(), List.of(Label.LOAD, Label.STORE), metrics, false)
            .problems()
            .ratios(ratios);
    output.print(report.toString(), JsonReport.of(header, rounds, ratios, json -> {}), out);
  }
}
