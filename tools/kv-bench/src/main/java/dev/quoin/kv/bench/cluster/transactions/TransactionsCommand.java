package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.records.RecordStore;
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
          + " incrementing one key, moving money between ten accounts, reserving products, using a"
          + " table, and using a work queue. Optionally compares the transfers, the reservations"
          + " and the table with PostgreSQL.",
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
              + ". Replaces its schema quoin_bench. The burn-in of its loads is at most --seconds.")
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
    RESERVATIONS("%s clients reserve a product"),
    POSTGRES_RESERVATIONS("%s clients reserve a product in PostgreSQL"),
    RESERVATION("1 client reserves a product"),
    POSTGRES_RESERVATION("1 client reserves a product in PostgreSQL"),
    INSERTS("%s clients insert a row with two indexes"),
    POSTGRES_INSERTS("%s clients insert that row in PostgreSQL"),
    LOOKUPS("%s clients look up ten rows by an index"),
    POSTGRES_LOOKUPS("%s clients look up ten rows in PostgreSQL"),
    UPDATES("%s clients read and update a row"),
    POSTGRES_UPDATES("%s clients read and update a row in PostgreSQL"),
    POSTGRES_BLIND_UPDATES("%s clients update a row in PostgreSQL without reading it"),
    COUNTS("%s clients count 100 rows by an index"),
    POSTGRES_COUNTS("%s clients count 100 rows in PostgreSQL"),
    JOBS("%s clients add jobs, and as many workers run them");

    final String text;

    Work(String text) {
      this.text = text;
    }

    boolean isInPostgres() {
      return name().startsWith("POSTGRES_");
    }
  }

  /** One round of a workload. */
  private interface Load {
    Result run(double seconds) throws IOException, InterruptedException;
  }

  /** Vacuums and analyzes the tables of a load in PostgreSQL. */
  private interface Vacuum {
    void run() throws IOException;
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
              add(describe(load.getKey()), load.getValue().run(seconds(load.getKey(), round)));
            }
          });
    }
  }

  /** Only the JDBC driver needs a burn-in for PostgreSQL's loads, so a short one suffices. */
  private double seconds(Work work, int round) {
    double seconds = timing.seconds(round);
    return work.isInPostgres() ? Math.min(seconds, timing.seconds(1)) : seconds;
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
    BlockingClients all = blocking(clients);
    Reservations reservations = new Reservations(new QuoinShop(kv), body);
    loads.put(Work.RESERVATIONS, seconds -> reservations.run(all, seconds));
    loads.put(Work.RESERVATION, seconds -> reservations.run(blocking(1), seconds));

    RecordStore store = RecordStore.of(kv, "records");
    OrderLoads growing = new OrderLoads(QuoinOrders.open(store, "orders"), body);
    loads.put(Work.INSERTS, seconds -> growing.inserts(all, seconds));
    loads.put(Work.LOOKUPS, seconds -> growing.lookups(all, seconds));

    FixedTableLoads fixed = new FixedTableLoads(QuoinOrders.open(store, "fixed"), body, all);
    loads.put(Work.UPDATES, fixed::updates);
    loads.put(Work.COUNTS, fixed::counts);

    loads.put(
        Work.JOBS, new Jobs(Jobs.Queue.of(store.queue("jobs", Codec.bytes())), body, all)::run);
  }

  private void addPostgresLoads(Map<Work, Load> loads, Postgres postgres, Bytes body)
      throws IOException {
    BlockingClients all = blocking(clients);
    PostgresAccounts accounts = new PostgresAccounts(postgres);
    loads.put(Work.POSTGRES_TRANSFERS, after(accounts::vacuum, transfers(accounts)));

    PostgresShop shop = new PostgresShop(postgres);
    Reservations reservations = new Reservations(shop, body);
    loads.put(
        Work.POSTGRES_RESERVATIONS, after(shop::vacuum, seconds -> reservations.run(all, seconds)));
    loads.put(
        Work.POSTGRES_RESERVATION,
        after(shop::vacuum, seconds -> reservations.run(blocking(1), seconds)));

    PostgresOrders orders = new PostgresOrders(postgres, "orders");
    OrderLoads growing = new OrderLoads(orders, body);
    loads.put(Work.POSTGRES_INSERTS, seconds -> growing.inserts(all, seconds));
    loads.put(
        Work.POSTGRES_LOOKUPS, after(orders::vacuum, seconds -> growing.lookups(all, seconds)));

    PostgresOrders rows = new PostgresOrders(postgres, "fixed_orders");
    FixedTableLoads fixed = new FixedTableLoads(rows, body, all);
    loads.put(Work.POSTGRES_UPDATES, after(rows::vacuum, fixed::updates));
    loads.put(
        Work.POSTGRES_BLIND_UPDATES,
        after(rows::vacuum, seconds -> fixed.updates(seconds, rows::updateBlindly)));
    loads.put(Work.POSTGRES_COUNTS, after(rows::vacuum, fixed::counts));
  }

  /** Autovacuum runs only once a minute, so a short load would see stale statistics. */
  private static Load after(Vacuum vacuum, Load load) {
    return seconds -> {
      vacuum.run();
      return load.run(seconds);
    };
  }

  private BlockingClients blocking(int count) {
    return new BlockingClients(count, timing.warmupSeconds());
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
              rate("reservation / PostgreSQL", Work.RESERVATIONS, Work.POSTGRES_RESERVATIONS),
              rate(
                  "reservation / PostgreSQL, 1 client",
                  Work.RESERVATION,
                  Work.POSTGRES_RESERVATION),
              rate("insert / PostgreSQL", Work.INSERTS, Work.POSTGRES_INSERTS),
              rate("lookup / PostgreSQL", Work.LOOKUPS, Work.POSTGRES_LOOKUPS),
              rate("update / PostgreSQL", Work.UPDATES, Work.POSTGRES_UPDATES),
              rate("update / PostgreSQL without a read", Work.UPDATES, Work.POSTGRES_BLIND_UPDATES),
              rate("count / PostgreSQL", Work.COUNTS, Work.POSTGRES_COUNTS)));
    }
    return ratios;
  }

  private Ratio rate(String name, Work first, Work second) {
    return Ratio.of(name, Metric.RATE, rounds, of(first), of(second));
  }

  private List<Ratio> ownRatios() {
    return List.of(
        rate("one-shard transaction / put", Work.ONE_SHARD, Work.PUTS),
        Ratio.of(
            "p50 of a two-shard transaction / put, 1 client",
            Metric.P50,
            rounds,
            of(Work.TWO_SHARDS),
            of(Work.PUT)),
        rate("insert / put", Work.INSERTS, Work.PUTS),
        rate("job / put", Work.JOBS, Work.PUTS),
        fairness(Work.READING),
        fairness(Work.ADDING));
  }

  private Ratio fairness(Work work) {
    Rates shares = new Rates();
    for (double share : Rounds.sorted(rounds.behind(of(work)), Metric.SLOWEST_SHARE)) {
      shares.add(1, share);
    }
    return new Ratio(describe(work) + ": slowest client / mean", shares, "");
  }
}
