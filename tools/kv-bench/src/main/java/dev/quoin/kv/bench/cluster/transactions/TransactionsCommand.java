package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code kv bench transactions}: compares transactions with plain writes, and measures tables and
 * queues.
 */
@Command(
    name = "transactions",
    description = {
      "Compares one-shard and two-shard transactions with plain writes, and measures many clients"
          + " incrementing one key, moving money between ten accounts, using a table, and using a"
          + " work queue. Optionally compares the transfers and the table with PostgreSQL.",
      "Starts three nodes on this machine."
    })
public final class TransactionsCommand extends ScenarioCommand {
  private static final String EXAMPLE_URL = "jdbc:postgresql://127.0.0.1:5440/postgres?user=bench";

  @Option(
      names = "--postgres",
      paramLabel = "JDBC_URL",
      description =
          "A running PostgreSQL to compare with, such as "
              + EXAMPLE_URL
              + ". Replaces its schema quoin_bench.")
  @Nullable String postgresUrl;

  /** The workloads, in the order in which they run. */
  private enum Work {
    PUTS("%s clients put"),
    ONE_SHARD("%s clients put in a transaction"),
    PUT("1 client puts"),
    TWO_SHARDS("1 client puts to two shards in a transaction"),
    READING("%s clients read and write one key"),
    ADDING("%s clients increment one key"),
    READ_TRANSFERS("%s clients transfer with get and put"),
    TRANSFERS("%s clients transfer with tryDecrement"),
    SPREAD_TRANSFERS("%s clients transfer with tryDecrement, on four KvClients"),
    POSTGRES_TRANSFERS("%s clients transfer in PostgreSQL"),
    INSERTS("%s clients insert a row with two indexes"),
    POSTGRES_INSERTS("%s clients insert that row in PostgreSQL"),
    LOOKUPS("%s clients look up ten rows by an index"),
    POSTGRES_LOOKUPS("%s clients look up ten rows in PostgreSQL"),
    JOBS("%s clients add jobs, and as many workers run them");

    final String text;

    Work(String text) {
      this.text = text;
    }
  }

  /** One round of a workload. */
  private interface Load {
    Result run(double seconds) throws IOException, InterruptedException;
  }

  @Override
  public Integer call() throws InterruptedException {
    check(
        postgresUrl == null || postgresUrl.startsWith("jdbc:postgresql:"),
        "--postgres needs a URL such as %s",
        EXAMPLE_URL);
    return super.call();
  }

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    try (Postgres postgres = postgresUrl == null ? null : Postgres.open(postgresUrl, clients)) {
      Map<String, String> header =
          ScenarioCluster.run(nodes, this::progress, cluster -> rounds(cluster, postgres));
      if (postgres != null) {
        header.put("postgres", postgres.describe());
      }
      header.put("runs", timing.describe());
      return report(header, ratios(), out);
    }
  }

  private void rounds(ScenarioCluster cluster, @Nullable Postgres postgres)
      throws IOException, InterruptedException {
    QuoinStore store = cluster.store();
    cluster.runner().fill(store);
    Bytes body = cluster.runner().payload().valueBytes(0);
    try (QuoinStore second = store.another();
        QuoinStore third = store.another();
        QuoinStore fourth = store.another()) {
      Map<Work, Load> loads = new EnumMap<>(Work.class);
      addKeyLoads(loads, store, cluster.runner());
      addTransfers(
          loads, List.of(store.client(), second.client(), third.client(), fourth.client()));
      addRecordLoads(loads, store.client(), body);
      if (postgres != null) {
        addPostgresLoads(loads, postgres, body);
      }
      rounds.run(
          0,
          timing.rounds(),
          round -> {
            for (Map.Entry<Work, Load> load : loads.entrySet()) {
              rounds.progress(describe(load.getKey()));
              add(describe(load.getKey()), load.getValue().run(timing.seconds(round)));
            }
          });
    }
  }

  private void addKeyLoads(Map<Work, Load> loads, QuoinStore store, Runner runner) {
    double warmup = timing.warmupSeconds();
    KvClient kv = store.client();
    loads.put(Work.PUTS, seconds -> closed(runner, store, clients, seconds));
    loads.put(
        Work.ONE_SHARD,
        seconds -> closed(runner, new TransactionStore(kv, runner.payload(), 1), clients, seconds));
    loads.put(Work.PUT, seconds -> closed(runner, store, 1, seconds));
    loads.put(
        Work.TWO_SHARDS,
        seconds -> closed(runner, new TransactionStore(kv, runner.payload(), 2), 1, seconds));
    loads.put(
        Work.READING,
        seconds -> new HotKey(kv, "read", HotKey::byReading).run(clients, warmup, seconds));
    loads.put(
        Work.ADDING,
        seconds -> new HotKey(kv, "added", HotKey::byAdding).run(clients, warmup, seconds));
  }

  private void addTransfers(Map<Work, Load> loads, List<Kv> stores) {
    QuoinAccounts.open(stores.get(0));
    loads.put(Work.READ_TRANSFERS, transfers(new QuoinAccounts(stores.subList(0, 1), true)));
    loads.put(Work.TRANSFERS, transfers(new QuoinAccounts(stores.subList(0, 1), false)));
    loads.put(Work.SPREAD_TRANSFERS, transfers(new QuoinAccounts(stores, false)));
  }

  private Load transfers(Transfers.Accounts accounts) {
    return seconds -> new Transfers(accounts).run(clients, timing.warmupSeconds(), seconds);
  }

  private void addRecordLoads(Map<Work, Load> loads, Kv kv, Bytes body) throws IOException {
    RecordLoads records = new RecordLoads(kv, body, clients, timing.warmupSeconds());
    OrderLoads orders = new OrderLoads(records, body, clients, timing.warmupSeconds());
    loads.put(Work.INSERTS, orders::inserts);
    loads.put(Work.LOOKUPS, orders::lookups);
    loads.put(Work.JOBS, records::jobs);
  }

  private void addPostgresLoads(Map<Work, Load> loads, Postgres postgres, Bytes body)
      throws IOException {
    OrderLoads orders = new OrderLoads(postgres, body, clients, timing.warmupSeconds());
    loads.put(Work.POSTGRES_TRANSFERS, transfers(postgres));
    loads.put(Work.POSTGRES_INSERTS, orders::inserts);
    loads.put(
        Work.POSTGRES_LOOKUPS,
        seconds -> {
          postgres.analyze();
          return orders.lookups(seconds);
        });
  }

  private Result closed(Runner runner, Store store, int clients, double seconds)
      throws InterruptedException {
    return runner.run(store, Operation.SET, clients, 1, timing.warmupSeconds(), seconds);
  }

  private String describe(Work work) {
    return work.text.formatted(clients);
  }

  private Result of(Work work) {
    return median(describe(work));
  }

  private List<Ratio> ratios() {
    List<Ratio> ratios = new ArrayList<>(ownRatios());
    ratios.add(
        rate("transfer with tryDecrement / with get and put", Work.TRANSFERS, Work.READ_TRANSFERS));
    if (postgresUrl != null) {
      ratios.addAll(
          List.of(
              rate(
                  "transfer with get and put / PostgreSQL",
                  Work.READ_TRANSFERS,
                  Work.POSTGRES_TRANSFERS),
              rate(
                  "transfer with tryDecrement / PostgreSQL",
                  Work.TRANSFERS,
                  Work.POSTGRES_TRANSFERS),
              rate(
                  "the same on four KvClients / PostgreSQL",
                  Work.SPREAD_TRANSFERS,
                  Work.POSTGRES_TRANSFERS),
              rate("insert / PostgreSQL", Work.INSERTS, Work.POSTGRES_INSERTS),
              rate("lookup / PostgreSQL", Work.LOOKUPS, Work.POSTGRES_LOOKUPS)));
    }
    return ratios;
  }

  private Ratio rate(String name, Work first, Work second) {
    return Ratio.of(name, Metric.RATE, of(first), of(second));
  }

  private List<Ratio> ownRatios() {
    return List.of(
        Ratio.of("one-shard transaction / put", Metric.RATE, of(Work.ONE_SHARD), of(Work.PUTS)),
        Ratio.of(
            "p50 of a two-shard transaction / put, 1 client",
            Metric.P50,
            of(Work.TWO_SHARDS),
            of(Work.PUT)),
        Ratio.of("insert / put", Metric.RATE, of(Work.INSERTS), of(Work.PUTS)),
        Ratio.of("job / put", Metric.RATE, of(Work.JOBS), of(Work.PUTS)),
        fairness(Work.READING),
        fairness(Work.ADDING));
  }

  private Ratio fairness(Work work) {
    return new Ratio(
        describe(work) + ": slowest client / mean", of(work).get(Metric.SLOWEST_SHARE), "");
  }
}
