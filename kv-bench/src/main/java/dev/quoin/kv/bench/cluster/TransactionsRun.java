package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.bench.load.Figures;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Verdict.Bar;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** All rounds of transactions and of the plain writes beside them, and what is said of them. */
final class TransactionsRun {

  /** What is run, in this order. */
  private enum Work {
    PUTS("%s clients put"),
    ONE_SHARD("%s clients put by a transaction"),
    PUT("1 client puts"),
    TWO_SHARDS("1 client puts to two shards by a transaction"),
    READING("%s clients read and write one key"),
    ADDING("%s clients add to one key");

    final String text;

    Work(String text) {
      this.text = text;
    }
  }

  private final LoadsPlan plan;
  private final Consumer<String> progress;
  private final Loads loads = new Loads();
  private final Map<Work, List<Double>> worst = new EnumMap<>(Work.class);

  TransactionsRun(LoadsPlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs and reports; returns whether everything could be measured. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header = LoadsCluster.run(plan, progress, this::rounds);
    header.put("runs", "%s rounds of %s s, medians".formatted(plan.rounds(), plan.seconds()));
    return loads.report(header, bars(), out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    runner.fill(new StoreSubject(store));
    // Round 0 is for the compilers.
    for (int round = 0; round <= plan.rounds(); round++) {
      if (round == 1) {
        loads.clear();
        worst.clear();
      }
      for (Work work : Work.values()) {
        progress.accept((round == 0 ? "burn-in: " : "round " + round + ": ") + describe(work));
        double seconds = round == 0 ? plan.burnInSeconds() : plan.seconds();
        loads.add(describe(work), run(work, store, runner, seconds));
      }
    }
  }

  private Figures run(Work work, QuoinStore store, Runner runner, double seconds)
      throws InterruptedException {
    return switch (work) {
      case PUTS -> closed(runner, store, plan.clients(), seconds);
      case ONE_SHARD -> closed(runner, transactions(store, runner, 1), plan.clients(), seconds);
      case PUT -> closed(runner, store, 1, seconds);
      case TWO_SHARDS -> closed(runner, transactions(store, runner, 2), 1, seconds);
      case READING -> hot(work, new HotKey(store.client(), "read", HotKey::byReading), seconds);
      case ADDING -> hot(work, new HotKey(store.client(), "added", HotKey::byAdding), seconds);
    };
  }

  private static Store transactions(QuoinStore store, Runner runner, int shards) {
    return new TransactionStore(
        store.client(), store.client().admin().map(), runner.payload(), shards);
  }

  private Figures closed(Runner runner, Store store, int clients, double seconds)
      throws InterruptedException {
    return runner.run(
        new StoreSubject(store), Operation.SET, clients, 1, plan.warmupSeconds(), seconds);
  }

  private Figures hot(Work work, HotKey key, double seconds) throws InterruptedException {
    HotKey.Outcome outcome = key.run(plan.clients(), plan.warmupSeconds(), seconds);
    worst.computeIfAbsent(work, none -> new ArrayList<>()).add(outcome.worst());
    return outcome.figures();
  }

  private String describe(Work work) {
    return work.text.formatted(plan.clients());
  }

  private Figures of(Work work) {
    return loads.median(describe(work));
  }

  private List<Bar> bars() {
    double one = of(Work.ONE_SHARD).rate() / of(Work.PUTS).rate();
    double two = of(Work.TWO_SHARDS).p50() / of(Work.PUT).p50();
    List<Bar> bars = new ArrayList<>();
    bars.add(
        Failures.bar(
            "a transaction of one shard: >= 0.8x of the rate of a put",
            one >= 0.8,
            Numbers.ratio(one)));
    bars.add(
        Failures.bar(
            "a transaction of two shards, 1 client: p50 <= 2.5x of a put",
            two <= 2.5,
            Numbers.ratio(two)));
    worst.forEach(
        (work, shares) -> {
          double rate = of(work).rate();
          bars.add(
              Failures.bar(describe(work) + ": >= 500/s", rate >= 500, Numbers.count(rate) + "/s"));
          double share = Figures.median(shares, value -> value);
          bars.add(
              Failures.bar(
                  describe(work) + ": the slowest client >= 0.3x of the mean",
                  share >= 0.3,
                  Numbers.ratio(share)));
        });
    return bars;
  }
}
