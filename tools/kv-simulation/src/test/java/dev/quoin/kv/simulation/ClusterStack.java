package dev.quoin.kv.simulation;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A simulated cluster for the search of the API. The seed determines the whole run. */
public final class ClusterStack implements Stack {
  private static final int MAX_SHARDS = 4;

  /** The skew of the node that set an expiry and of the one that checks it, and a slow step. */
  private static final long TOLERANCE_MILLIS = 2 * SimulatedProcess.MAX_SKEW_MILLIS + 2_000;

  /** Keeps the history of split shards, because a program may not read its watches for long. */
  private static final LayoutOptions LAYOUT =
      new LayoutOptions("", LayoutOptions.DEFAULTS.repairDelay(), Duration.ofDays(1));

  private final SplittableRandom random;
  private final SimulationOptions options;
  private ClusterDriver cluster;
  private KvClient client;

  public ClusterStack(long seed) {
    random = new SplittableRandom(seed);
    options = SimulationOptions.defaults().shards(1 + random.nextInt(2));
    cluster =
        ClusterDriver.start(
            options, NodeLimits.TIGHT, node -> LAYOUT, options.nodes(), random.nextLong());
    cluster.setUp(new Request.CreateKeyspace(SPREAD, "", RouteRule.tag()));
    connect();
  }

  private void connect() {
    client = cluster.connect();
  }

  @Override
  public Kv kv() {
    return client;
  }

  @Override
  public long nowMillis() {
    return SimulatedProcess.EPOCH_MILLIS + cluster.world().time().wallMillis();
  }

  @Override
  public long clockToleranceMillis() {
    return TOLERANCE_MILLIS;
  }

  @Override
  public void advance(Duration time) {
    cluster.run(time);
  }

  @Override
  public void idle() {
    cluster.run(Duration.ofMillis(100));
  }

  @Override
  public <T extends @Nullable Object> T await(CompletableFuture<T> call) {
    return cluster.await(call);
  }

  /** Lets the followers catch up before a read that any of them may serve. */
  @Override
  public ReadOptions prepareRead(Consistency wanted) {
    if (wanted == Consistency.LINEARIZABLE || wanted == Consistency.SEQUENTIAL) {
      return ReadOptions.of(wanted);
    }
    cluster.run(options.heartbeat().multipliedBy(3));
    return ReadOptions.of(Consistency.EVENTUAL);
  }

  /** Cuts the power of all nodes, which must lose no acknowledged write. */
  @Override
  public void reopen() {
    client.close();
    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(cluster::restart);
    awaitLeaders();
  }

  /** Keeps elections out of the next step, which could otherwise outlast the clock's tolerance. */
  private void awaitLeaders() {
    cluster.until("every shard to have a leader", cluster::isServing);
    connect();
    client.keyspace(SPREAD).count(KeyRange.all());
  }

  @Override
  public void compact() {
    Request compact = new Request.Administer(Request.Action.COMPACT, "", 0);
    for (String node : cluster.nodes()) {
      await(cluster.node(node).call(compact, Duration.ofSeconds(10), UnaryOperator.identity()));
    }
  }

  @Override
  public void restore() {
    SimulatedProcess process =
        new SimulatedProcess(cluster.world().time(), random.split(), cluster.world()::defect);
    Platform platform = new Platform(process, process, random::nextLong, new CrashableFiles());
    try (Backups backups =
        Backups.open(Backups.target("/backups", Map.of(), platform), platform, warning -> {})) {
      cluster.thread("backup", () -> Backup.of(client).to(backups));
      cluster.join();
      client.close();
      cluster = cluster.restore(backups.latest(), options, LAYOUT);
    }
    awaitLeaders();
  }

  /** Starts a split, which runs during the following steps. */
  @Override
  public void split() {
    int shards = ClusterOperations.groups(cluster, ClusterOperations.POOL).size();
    if (shards < MAX_SHARDS
        && cluster.catalog().lineage().pending(ClusterOperations.POOL) == null) {
      cluster.setUp(
          new Request.Administer(Request.Action.SPLIT_POOL, ClusterOperations.POOL, shards));
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
