package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/**
 * {@code kv bench transactions}: compares transactions with plain writes, and measures tables and
 * queues.
 */
@Command(
    name = "transactions",
    description = {
      "Compares one-shard and two-shard transactions with plain writes, and measures many clients"
          + " incrementing one key, using a table, and using a work queue.",
      "Starts three nodes on this machine."
    })
public final class TransactionsCommand extends ScenarioCommand {

  /** The workloads, in the order in which they run. */
  private enum Work {
    PUTS("%s clients put"),
    ONE_SHARD("%s clients put in a transaction"),
    PUT("1 client puts"),
    TWO_SHARDS("1 client puts to two shards in a transaction"),
    READING("%s clients read and write one key"),
    ADDING("%s clients increment one key"),
    INSERTS("%s clients insert a row with two indexes"),
    LOOKUPS("%s clients look up ten rows by an index"),
    JOBS("%s clients add jobs, and as many workers run them");

    final String text;

    Work(String text) {
      this.text = text;
    }
  }

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header =
        ScenarioCluster.run(
            nodes, this::progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put("runs", timing.describe());
    return report(header, ratios(), out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    runner.fill(store);
    RecordLoads records =
        new RecordLoads(
            store.client(), runner.payload().valueBytes(0), clients, timing.warmupSeconds());
    rounds.run(
        0,
        timing.rounds(),
        round -> {
          for (Work work : Work.values()) {
            rounds.progress(describe(work));
            add(describe(work), run(work, store, runner, records, round));
          }
        });
  }

  private Result run(Work work, QuoinStore store, Runner runner, RecordLoads records, int round)
      throws IOException, InterruptedException {
    double seconds = timing.seconds(round);
    double warmup = timing.warmupSeconds();
    return switch (work) {
      case PUTS -> closed(runner, store, clients, seconds);
      case ONE_SHARD ->
          closed(
              runner, new TransactionStore(store.client(), runner.payload(), 1), clients, seconds);
      case PUT -> closed(runner, store, 1, seconds);
      case TWO_SHARDS ->
          closed(runner, new TransactionStore(store.client(), runner.payload(), 2), 1, seconds);
      case READING ->
          new HotKey(store.client(), "read", HotKey::byReading).run(clients, warmup, seconds);
      case ADDING ->
          new HotKey(store.client(), "added", HotKey::byAdding).run(clients, warmup, seconds);
      case INSERTS -> records.inserts(seconds);
      case LOOKUPS -> records.lookups(seconds);
      case JOBS -> records.jobs(seconds);
    };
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
