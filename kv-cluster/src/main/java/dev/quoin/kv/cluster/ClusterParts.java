package dev.quoin.kv.cluster;

import dev.quoin.kv.cluster.shard.replica.ExecutionListener;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The dependencies of a cluster node. Immutable.
 *
 * @param consensus runs the replicated groups
 * @param log opens the log that the node's replicas share
 * @param engine opens the storage engine of each replica
 * @param peers the transport between nodes; the node closes it
 * @param memoryBytes a simulated node's budget for the indexes of its replicas, or 0
 * @param executions creates an observer for each replica
 * @param tombstoneGrace how long eventual replicas keep tombstones; only a simulation changes it
 * @param currentFounders the founders that the configuration names now, which may have moved
 * @param acceptsPlainLog whether the engine may transform values, although the log does not
 * @param checksEngineFirst whether the node tries an engine before it starts, which takes time
 */
@Internal
public record ClusterParts(
    Platform platform,
    ConsensusFactory consensus,
    PhysicalLogFactory log,
    StorageEngineFactory engine,
    Map<String, String> engineSettings,
    StorageListener storage,
    PeerTransport peers,
    ClusterListener listener,
    long memoryBytes,
    Supplier<ExecutionListener> executions,
    Duration tombstoneGrace,
    Supplier<Map<String, Endpoint>> currentFounders,
    boolean acceptsPlainLog,
    boolean checksEngineFirst) {
  /** The default of {@link #tombstoneGrace}. */
  public static final Duration DEFAULT_TOMBSTONE_GRACE = Duration.ofHours(1);

  public ClusterParts {
    engineSettings = LocatedSettings.copyOf(engineSettings);
  }

  /** Returns a builder with the system platform, default engine settings and no listeners. */
  public static Builder builder(
      ConsensusFactory consensus,
      PhysicalLogFactory log,
      StorageEngineFactory engine,
      PeerTransport peers) {
    return new Builder(consensus, log, engine, peers);
  }

  public Builder toBuilder() {
    return builder(consensus, log, engine, peers)
        .platform(platform)
        .engineSettings(engineSettings)
        .storage(storage)
        .listener(listener)
        .memoryBytes(memoryBytes)
        .executions(executions)
        .tombstoneGrace(tombstoneGrace)
        .currentFounders(currentFounders)
        .acceptsPlainLog(acceptsPlainLog)
        .checksEngineFirst(checksEngineFirst);
  }

  /** Collects the optional parts. Not thread-safe. */
  public static final class Builder {
    private final ConsensusFactory consensus;
    private final PhysicalLogFactory log;
    private final StorageEngineFactory engine;
    private final PeerTransport peers;
    private Platform platform = Platform.system();
    private Map<String, String> engineSettings = Map.of();
    private StorageListener storage = StorageListener.logging();
    private ClusterListener listener = ClusterListener.NONE;
    private long memoryBytes;
    private Supplier<ExecutionListener> executions = () -> ExecutionListener.NONE;
    private Duration tombstoneGrace = DEFAULT_TOMBSTONE_GRACE;
    private Supplier<Map<String, Endpoint>> currentFounders = Map::of;
    private boolean acceptsPlainLog;
    private boolean checksEngineFirst;

    private Builder(
        ConsensusFactory consensus,
        PhysicalLogFactory log,
        StorageEngineFactory engine,
        PeerTransport peers) {
      this.consensus = consensus;
      this.log = log;
      this.engine = engine;
      this.peers = peers;
    }

    public Builder platform(Platform platform) {
      this.platform = platform;
      return this;
    }

    public Builder engineSettings(Map<String, String> engineSettings) {
      this.engineSettings = engineSettings;
      return this;
    }

    public Builder storage(StorageListener storage) {
      this.storage = storage;
      return this;
    }

    public Builder listener(ClusterListener listener) {
      this.listener = listener;
      return this;
    }

    public Builder memoryBytes(long memoryBytes) {
      this.memoryBytes = memoryBytes;
      return this;
    }

    public Builder executions(Supplier<ExecutionListener> executions) {
      this.executions = executions;
      return this;
    }

    public Builder tombstoneGrace(Duration tombstoneGrace) {
      this.tombstoneGrace = tombstoneGrace;
      return this;
    }

    public Builder currentFounders(Supplier<Map<String, Endpoint>> currentFounders) {
      this.currentFounders = currentFounders;
      return this;
    }

    public Builder acceptsPlainLog(boolean acceptsPlainLog) {
      this.acceptsPlainLog = acceptsPlainLog;
      return this;
    }

    public Builder checksEngineFirst(boolean checksEngineFirst) {
      this.checksEngineFirst = checksEngineFirst;
      return this;
    }

    public ClusterParts build() {
      return new ClusterParts(
          platform,
          consensus,
          log,
          engine,
          engineSettings,
          storage,
          peers,
          listener,
          memoryBytes,
          executions,
          tombstoneGrace,
          currentFounders,
          acceptsPlainLog,
          checksEngineFirst);
    }
  }
}
