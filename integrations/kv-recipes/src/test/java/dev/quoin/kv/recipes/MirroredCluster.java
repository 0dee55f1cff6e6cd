package dev.quoin.kv.recipes;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A simulated cluster, and mirrors whose client outlives the restarts of its nodes. */
final class MirroredCluster extends MirroredStack {
  private static final String POOL = "default";
  private static final int MAX_SHARDS = 4;

  /** Keeps the history of split shards, because a program may not read its watches for long. */
  private static final LayoutOptions LAYOUT =
      new LayoutOptions("", LayoutOptions.DEFAULTS.repairDelay(), Duration.ofDays(1));

  private final ClusterDriver cluster;
  private final Kv reader;
  private final Platform platform;
  private KvClient client;

  MirroredCluster(long seed) {
    SimulationOptions options = SimulationOptions.defaults().shards(1);
    cluster = ClusterDriver.start(options, NodeLimits.TIGHT, _ -> LAYOUT, options.nodes(), seed);
    cluster.createKeyspace(SPREAD, POOL, RouteRule.tag());
    connect();
    SplittableRandom random = cluster.world().random().split();
    SimulatedProcess process =
        new SimulatedProcess(cluster.world().time(), random.split(), cluster.world()::defect);
    platform = new Platform(process, process, random::nextLong, Platform.system().files());
    reader = cluster.connect();
    restartMirrors();
  }

  private void connect() {
    client = cluster.connect();
  }

  @Override
  void restartMirrors() {
    startMirrors(reader, platform);
  }

  @Override
  public Kv kv() {
    return client;
  }

  @Override
  public long nowMillis() {
    return SimulatedProcess.EPOCH_MILLIS + cluster.world().time().wallMillis();
  }

  /** The skew of the node that set an expiry and of the one that checks it, and a slow step. */
  @Override
  public long clockToleranceMillis() {
    return 2 * SimulatedProcess.MAX_SKEW_MILLIS + 2_000;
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

  @Override
  public ReadOptions prepareRead(Consistency wanted) {
    return ReadOptions.of(Consistency.LINEARIZABLE);
  }

  @Override
  public void reopen() {
    client.close();
    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(cluster::restart);
    cluster.until("every shard to have a leader", cluster::isServing);
    connect();
    client.keyspace(SPREAD).count(KeyRange.all());
  }

  @Override
  public void split() {
    int shards = cluster.shardMap().pools().get(POOL).shards().size();
    if (shards < MAX_SHARDS && cluster.catalog().lineage().pending(POOL) == null) {
      cluster.setUp(new Request.Administer(Request.Action.SPLIT_POOL, POOL, shards));
    }
  }

  @Override
  public void close() {
    closeMirrors();
    cluster.close();
  }
}
