package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Verdict.Bar;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes at a steady rate, without watchers and with many. */
final class WatchRun {
  private static final String ALONE = "writes, unwatched";

  /** What each watcher follows. */
  private enum Scope {
    SLICE("each watches its own range"),
    ALL("each watches all keys");

    final String text;

    Scope(String text) {
      this.text = text;
    }
  }

  private final LoadsPlan plan;
  private final int watchers;
  private final int clients;
  private final int writes;
  private final Consumer<String> progress;
  private final Loads loads = new Loads();

  WatchRun(LoadsPlan plan, int watchers, int clients, int writes, Consumer<String> progress) {
    this.plan = plan;
    this.watchers = watchers;
    this.clients = clients;
    this.writes = writes;
    this.progress = progress;
  }

  /** Runs and reports; returns whether everything could be measured. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header = LoadsCluster.run(plan, progress, this::rounds);
    header.put(
        "runs",
        "%s rounds of %s s, medians; %s writes/s offered; %s watchers on %s client(s)"
            .formatted(plan.rounds(), plan.seconds(), writes, watchers, clients));
    header.put("lag", "from the leader's timestamp to the subscriber, in whole milliseconds");
    List<Bar> bars = new ArrayList<>();
    for (Scope scope : Scope.values()) {
      double ratio = loads.median("writes, " + scope.text).rate() / loads.median(ALONE).rate();
      double lag = loads.median("lag, " + scope.text).p99() / 1e3;
      bars.add(Failures.bar(scope.text + ": writes >= 0.8x", ratio >= 0.8, Numbers.ratio(ratio)));
      bars.add(
          Failures.bar(
              scope.text + ": lag p99 <= 100 ms", lag <= 100, Numbers.digits(lag) + " ms"));
    }
    return loads.report(header, bars, out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    StoreSubject subject = new StoreSubject(store);
    runner.fill(subject);
    OfferedWrites offered =
        new OfferedWrites(
            Platform.system().clock(), runner.payload().keyCount(), writes, plan.warmupSeconds());
    // Round 0 is for the compilers.
    for (int round = 0; round <= plan.rounds(); round++) {
      if (round == 1) {
        loads.clear();
      }
      String name = round == 0 ? "burn-in: " : "round " + round + ": ";
      double seconds = round == 0 ? plan.burnInSeconds() : plan.seconds();
      progress.accept(name + ALONE);
      loads.add(ALONE, offered.run(subject, seconds, round));
      for (Scope scope : Scope.values()) {
        progress.accept(name + scope.text);
        try (Watchers watching = new Watchers(store, clients)) {
          for (int i = 0; i < watchers; i++) {
            watching.add(scope == Scope.ALL ? KeyRange.all() : slice(runner.payload(), i));
          }
          watching.measureAfter(plan.warmupSeconds());
          loads.add("writes, " + scope.text, offered.run(subject, seconds, round));
          loads.add("lag, " + scope.text, watching.lag(seconds));
        }
      }
    }
  }

  private KeyRange slice(Payload payload, int watcher) {
    Bytes from = payload.keyBytes(watcher * payload.keyCount() / watchers);
    return watcher + 1 == watchers
        ? KeyRange.atLeast(from)
        : KeyRange.of(from, payload.keyBytes((watcher + 1) * payload.keyCount() / watchers));
  }
}
