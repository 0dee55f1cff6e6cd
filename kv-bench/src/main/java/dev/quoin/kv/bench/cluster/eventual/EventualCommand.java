package dev.quoin.kv.bench.cluster.eventual;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.scenario.ScenarioResults;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

  private final ScenarioResults loads = new ScenarioResults();

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header =
        ScenarioCluster.run(
            nodes, this::progress, cluster -> rounds(cluster.store(), cluster.runner()));
    header.put("runs", timing.describe() + "; " + clients + " clients");
    return loads.report(header, ratios(), out);
  }

  private void rounds(QuoinStore store, Runner runner) throws IOException, InterruptedException {
    KvClient client = store.client();
    client.admin().createPool(NAME, PoolMode.EVENTUAL, 0, "");
    client.admin().createKeyspace(NAME, NAME, RouteRule.whole());
    Payload payload = runner.payload();
    PutOptions strong = PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG);
    ReadOptions defaults = ReadOptions.DEFAULT;
    ReadOptions quorum = ReadOptions.of(Consistency.QUORUM);
    KeyspaceStore strict = store(client, Kv.DEFAULT_KEYSPACE, payload, PutOptions.ALWAYS, defaults);
    KeyspaceStore fast = store(client, NAME, payload, PutOptions.ALWAYS, defaults);
    KeyspaceStore safe = store(client, NAME, payload, strong, quorum);
    runner.fill(new StoreTarget(strict));
    runner.fill(new StoreTarget(safe));
    for (int round = 0; round <= timing.rounds(); round++) {
      load(runner, round, STRICT_PUTS, strict, Operation.SET);
      load(runner, round, FAST_PUTS, fast, Operation.SET);
      load(runner, round, STRONG_PUTS, safe, Operation.SET);
      load(runner, round, STRICT_GETS, strict, Operation.GET);
      load(runner, round, LOCAL_GETS, fast, Operation.GET);
      load(runner, round, QUORUM_GETS, safe, Operation.GET);
    }
  }

  private static KeyspaceStore store(
      KvClient client, String keyspace, Payload payload, PutOptions writing, ReadOptions reading) {
    return new KeyspaceStore(
        keyspace, client.keyspace(keyspace).async(), payload, writing, reading);
  }

  private void load(Runner runner, int round, String name, Store store, Operation operation)
      throws InterruptedException {
    progress(TimingOptions.label(round) + ": " + name);
    double seconds = timing.seconds(round);
    loads.add(
        round,
        name,
        runner.run(new StoreTarget(store), operation, clients, 1, timing.warmupSeconds(), seconds));
  }

  private List<Ratio> ratios() {
    return List.of(
        loads.throughput(FAST_PUTS, STRICT_PUTS), loads.throughput(LOCAL_GETS, STRICT_GETS));
  }

  /** One keyspace with fixed read and write options. Does not own the keyspace's client. */
  private record KeyspaceStore(
      String name, AsyncKeyspace keyspace, Payload payload, PutOptions writing, ReadOptions reading)
      implements Store {
    @Override
    public String describe() {
      return name;
    }

    @Override
    public CompletableFuture<?> call(Operation operation, int key) {
      return operation == Operation.GET
          ? keyspace
              .get(payload.keyBytes(key), reading)
              .thenAccept(
                  entry -> payload.check(entry.map(found -> found.value().length()).orElse(-1)))
          : keyspace.put(payload.keyBytes(key), payload.valueBytes(key), writing);
    }

    @Override
    public void close() {}
  }
}
