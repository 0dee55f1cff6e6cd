package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.scenario.ScenarioResults;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code kv bench transactions}: compares transactions with plain writes, also on one key. */
@Command(
    name = "transactions",
    description = {
      "Compares one-shard and two-shard transactions with plain writes, and measures many clients"
          + " incrementing one key.",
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
    ADDING("%s clients increment one key");

    final String text;

    Work(String text) {
      this.text = text;
    }
  }

  private final ScenarioResults loads = new ScenarioResults();
  private final Map<Work, List<Double>> slowestShare = new EnumMap<>(Work.class);

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header =
        ScenarioCluster.run(
            nodes, this::progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put("runs", timing.describe());
    return loads.report(header, ratios(), out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    runner.fill(new StoreTarget(store));
    for (int round = 0; round <= timing.rounds(); round++) {
      for (Work work : Work.values()) {
        progress(TimingOptions.label(round) + ": " + describe(work));
        loads.add(round, describe(work), run(work, store, runner, round));
      }
    }
  }

  private LoadMetrics run(Work work, QuoinStore store, Runner runner, int round)
      throws InterruptedException {
    double seconds = timing.seconds(round);
    return switch (work) {
      case PUTS -> closed(runner, store, clients, seconds);
      case ONE_SHARD -> closed(runner, transactions(store, runner, 1), clients, seconds);
      case PUT -> closed(runner, store, 1, seconds);
      case TWO_SHARDS -> closed(runner, transactions(store, runner, 2), 1, seconds);
      case READING -> hot(work, new HotKey(store.client(), "read", HotKey::byReading), round);
      case ADDING -> hot(work, new HotKey(store.client(), "added", HotKey::byAdding), round);
    };
  }

  private static Store transactions(QuoinStore store, Runner runner, int shards) {
    return new TransactionStore(
        store.client(), store.client().admin().map(), runner.payload(), shards);
  }

  private LoadMetrics closed(Runner runner, Store store, int clients, double seconds)
      throws InterruptedException {
    return runner.run(
        new StoreTarget(store), Operation.SET, clients, 1, timing.warmupSeconds(), seconds);
  }

  private LoadMetrics hot(Work work, HotKey key, int round) throws InterruptedException {
    HotKey.Outcome outcome = key.run(clients, timing.warmupSeconds(), timing.seconds(round));
    if (round > 0) {
      slowestShare.computeIfAbsent(work, unused -> new ArrayList<>()).add(outcome.slowestShare());
    }
    return outcome.metrics();
  }

  private String describe(Work work) {
    return work.text.formatted(clients);
  }

  private LoadMetrics of(Work work) {
    return loads.median(describe(work));
  }

  private List<Ratio> ratios() {
    List<Ratio> ratios = new ArrayList<>();
    ratios.add(
        Ratio.ofRates(
            "one-shard transaction / put", of(Work.ONE_SHARD).rate(), of(Work.PUTS).rate()));
    ratios.add(
        Ratio.ofMicros(
            "p50 of a two-shard transaction / put, 1 client",
            of(Work.TWO_SHARDS).p50(),
            of(Work.PUT).p50()));
    slowestShare.forEach(
        (work, shares) ->
            ratios.add(
                new Ratio(
                    describe(work) + ": slowest client / mean",
                    LoadMetrics.median(shares, share -> share),
                    "")));
    return ratios;
  }
}
