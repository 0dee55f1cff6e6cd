package dev.quoin.kv.bench.cluster.eventual;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code kv bench eventual}: compares an eventual pool with the default strict pool. */
@Command(
    name = "eventual",
    description = {
      "Compares writes and reads in an eventually consistent pool with those in a strict pool.",
      "Starts three nodes on this machine."
    })
public final class EventualCommand extends ScenarioCommand {
  private static final String NAME = "loose";

  private static final String STRICT_PUTS = "strict writes";
  private static final String FAST_PUTS = "fast writes";
  private static final String STRONG_PUTS = "strong writes";
  private static final String STRICT_GETS = "linearizable reads";
  private static final String LOCAL_GETS = "local reads";
  private static final String QUORUM_GETS = "quorum reads";

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header =
        ScenarioCluster.run(
            nodes, this::progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put("runs", timing.describe() + "; " + clients + " clients");
    return report(header, ratios(), out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    KvClient client = store.client();
    client.admin().createPool(NAME, PoolMode.EVENTUAL, 0, "");
    client.admin().createKeyspace(NAME, NAME, RouteRule.whole());
    Store fast = store.with(NAME, PutOptions.ALWAYS, ReadOptions.DEFAULT);
    Store safe =
        store.with(
            NAME,
            PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG),
            ReadOptions.of(Consistency.QUORUM));
    runner.fill(store);
    runner.fill(safe);
    rounds.run(
        0,
        timing.rounds(),
        round -> {
          load(runner, round, STRICT_PUTS, store, Operation.SET);
          load(runner, round, FAST_PUTS, fast, Operation.SET);
          load(runner, round, STRONG_PUTS, safe, Operation.SET);
          load(runner, round, STRICT_GETS, store, Operation.GET);
          load(runner, round, LOCAL_GETS, fast, Operation.GET);
          load(runner, round, QUORUM_GETS, safe, Operation.GET);
        });
  }

  private void load(Runner runner, int round, String name, Store store, Operation operation)
      throws InterruptedException {
    rounds.progress(name);
    double seconds = timing.seconds(round);
    add(name, runner.run(store, operation, clients, 1, timing.warmupSeconds(), seconds));
  }

  private List<Ratio> ratios() {
    return List.of(throughput(FAST_PUTS, STRICT_PUTS), throughput(LOCAL_GETS, STRICT_GETS));
  }
}
