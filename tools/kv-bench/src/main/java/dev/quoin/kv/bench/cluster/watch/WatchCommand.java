package dev.quoin.kv.bench.cluster.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench watch}: measures fixed-rate writes with and without watches, and watch lag. */
@Command(
    name = "watch",
    description = {
      "Measures the effect of open watches on writes, and how long changes take to arrive.",
      "The lag is sampled for every 32nd change.",
      "Starts three nodes on this machine."
    })
public final class WatchCommand extends ScenarioCommand {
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

  @Option(names = "--watchers", description = "Number of open watches (default: 1000).")
  int watchers = 1_000;

  @Option(
      names = "--watching-clients",
      description = "Number of clients that share the watches (default: 1).")
  int watchingClients = 1;

  @Option(names = "--writes", description = "Writes sent per second (default: 5000).")
  int writes = 5_000;

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    checkRange("--watchers", watchers, 1, 10_000);
    checkRange("--watching-clients", watchingClients, 1, Math.min(watchers, 100));
    checkRange("--writes", writes, 1, 1_000_000);
    Map<String, String> header =
        ScenarioCluster.run(
            nodes, this::progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put(
        "runs",
        "%s; %s writes/s offered; %s watches on %s client(s)"
            .formatted(timing.describe(), writes, watchers, watchingClients));
    header.put("lag", "time from the leader's timestamp to delivery, with millisecond resolution");
    List<Ratio> ratios = new ArrayList<>();
    for (Scope scope : Scope.values()) {
      ratios.add(throughput("writes, " + scope.text, WITHOUT_WATCHES));
    }
    return report(header, ratios, out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    runner.fill(store);
    OfferedWrites offered =
        new OfferedWrites(
            Platform.system().clock(), runner.payload().keyCount(), writes, timing.warmupSeconds());
    rounds.run(
        0,
        timing.rounds(),
        round -> {
          double seconds = timing.seconds(round);
          rounds.progress(WITHOUT_WATCHES);
          add(WITHOUT_WATCHES, offered.run(store, seconds, round));
          for (Scope scope : Scope.values()) {
            rounds.progress(scope.text);
            try (Watchers watching = new Watchers(store, watchingClients)) {
              for (int i = 0; i < watchers; i++) {
                watching.add(scope == Scope.ALL ? KeyRange.all() : slice(runner.payload(), i));
              }
              watching.measureAfter(timing.warmupSeconds());
              add("writes, " + scope.text, offered.run(store, seconds, round));
              add("lag, " + scope.text, watching.lag(seconds));
            }
          }
        });
  }

  private KeyRange slice(Payload payload, int watcher) {
    Bytes from = payload.keyBytes(watcher * payload.keyCount() / watchers);
    return watcher + 1 == watchers
        ? KeyRange.atLeast(from)
        : KeyRange.of(from, payload.keyBytes((watcher + 1) * payload.keyCount() / watchers));
  }
}
