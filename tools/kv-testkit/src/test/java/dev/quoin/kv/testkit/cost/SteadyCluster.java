package dev.quoin.kv.testkit.cost;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A simulated cluster whose work can be counted: three nodes with twelve shards, the default log
 * limits, balanced leaders and no faults. Engines and logs write to real files, because a simulated
 * disk keeps its content on the heap.
 */
public final class SteadyCluster implements AutoCloseable {
  private static final long SEED = 1;
  private static final int SHARDS = 12;
  private static final NodeLimits LOG_LIMITS =
      new NodeLimits(256 << 20, ClusterOptions.DEFAULT_SNAPSHOT_EVERY);
  private static final Duration TIME_TO_SETTLE = Duration.ofSeconds(20);

  private final Path root;
  private final Closers closers = new Closers();
  private final ClusterDriver cluster;

  public SteadyCluster(StorageEngineFactory engines, PhysicalLogFactory logs, Path root) {
    this.root = root;
    SimulationOptions options = SimulationOptions.of(onDisk(engines), onDisk(logs)).shards(SHARDS);
    cluster = ClusterDriver.start(options, LOG_LIMITS, options.nodes(), SEED);
    cluster.run(TIME_TO_SETTLE);
  }

  private StorageEngineFactory onDisk(StorageEngineFactory engines) {
    return new StorageEngineFactory() {
      @Override
      public String name() {
        return engines.name();
      }

      @Override
      public StorageEngine open(
          Path directory,
          Platform platform,
          StorageListener listener,
          Map<String, String> settings) {
        StorageEngine engine =
            engines.open(onDisk(directory), onDisk(platform), listener, settings);
        closers.add(engine::close);
        return engine;
      }
    };
  }

  private PhysicalLogFactory onDisk(PhysicalLogFactory logs) {
    return (directory, platform) -> {
      PhysicalLog log = logs.open(onDisk(directory), onDisk(platform));
      closers.add(log::close);
      return log;
    };
  }

  private Path onDisk(Path simulated) {
    return root.resolve(simulated.subpath(0, simulated.getNameCount()));
  }

  private static Platform onDisk(Platform simulated) {
    return simulated.withFiles(Platform.system().files());
  }

  /**
   * Returns a client without the simulation's check of deadlines, which allocates for each call.
   */
  public Kv client() {
    KvClientBuilder builder = cluster.builder(cluster.world().network().client()).failFast(false);
    return KvClientBuilder.ForSimulation.followCalls((_, _) -> () -> {}, builder).build();
  }

  /** Starts an application thread, which ends with the cluster. */
  public void thread(Runnable body) {
    cluster.thread("application", body);
  }

  /** Lets simulated time pass. */
  public void run(Duration time) {
    cluster.run(time);
  }

  /** Runs the simulation until a call has succeeded. */
  public void await(CompletableFuture<?> call) {
    var _ = cluster.await(call);
  }

  /** Returns how many messages the nodes have sent to each other. */
  public long peerMessages() {
    return cluster.world().links().messages();
  }

  @Override
  public void close() {
    cluster.close();
    closers.close();
  }
}
