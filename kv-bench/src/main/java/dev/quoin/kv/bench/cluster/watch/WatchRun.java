package dev.quoin.kv.bench.cluster.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioPlan;
import dev.quoin.kv.bench.cluster.scenario.ScenarioResults;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Measures writes at a fixed rate with and without watches, and the watches' delivery lag. */
final class WatchRun {
  private static final String WITHOUT_WATCHES = "writes, no watches";

  /** The key range that each watch covers. */
  private enum Scope {
    SLICE("one range per watch"),
    ALL("all keys per watch");

    final String text;

    Scope(String text) {
      this.text = text;
    }
  }

  private final ScenarioPlan plan;
  private final int watchers;
  private final int clients;
  private final int writes;
  private final Consumer<String> progress;
  private final ScenarioResults loads = new ScenarioResults();

  WatchRun(ScenarioPlan plan, int watchers, int clients, int writes, Consumer<String> progress) {
    this.plan = plan;
    this.watchers = watchers;
    this.clients = clients;
    this.writes = writes;
    this.progress = progress;
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header =
        ScenarioCluster.run(
            plan.nodes(), progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put(
        "runs",
        "%s; %s writes/s offered; %s watches on %s client(s)"
            .formatted(plan.timing().describe(), writes, watchers, clients));
    header.put("lag", "time from the leader's timestamp to delivery, with millisecond resolution");
    List<Ratio> ratios = new ArrayList<>();
    for (Scope scope : Scope.values()) {
      ratios.add(loads.throughput("writes, " + scope.text, WITHOUT_WATCHES));
    }
    return loads.report(header, ratios, out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    StoreTarget target = new StoreTarget(store);
    runner.fill(target);
    OfferedWrites offered =
        new OfferedWrites(
            Platform.system().clock(),
            runner.payload().keyCount(),
            writes,
            plan.timing().warmupSeconds());
    for (int round = 0; round <= plan.timing().rounds(); round++) {
      String name = TimingOptions.label(round) + ": ";
      double seconds = plan.timing().seconds(round);
      progress.accept(name + WITHOUT_WATCHES);
      loads.add(round, WITHOUT_WATCHES, offered.run(target, seconds, round));
      for (Scope scope : Scope.values()) {
        progress.accept(name + scope.text);
        try (Watchers watching = new Watchers(store, clients)) {
          for (int i = 0; i < watchers; i++) {
            watching.add(scope == Scope.ALL ? KeyRange.all() : slice(runner.payload(), i));
          }
          watching.measureAfter(plan.timing().warmupSeconds());
          loads.add(round, "writes, " + scope.text, offered.run(target, seconds, round));
          loads.add(round, "lag, " + scope.text, watching.lag(seconds));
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
