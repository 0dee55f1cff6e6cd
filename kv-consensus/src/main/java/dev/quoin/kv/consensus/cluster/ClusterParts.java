package dev.quoin.kv.consensus.cluster;

import dev.quoin.kv.consensus.replica.ExecutionListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.internal.annotation.Internal;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerTransport;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The dependencies of a cluster node. Immutable. For example: {@code ClusterParts.of(consensus,
 * log, engine, peers).platform(other)}.
 *
 * @param consensus runs the replicated groups
 * @param log opens the log that the node's replicas share
 * @param engine opens the storage engine of each replica
 * @param peers the transport between nodes; the node closes it
 * @param memoryBytes a simulated node's budget for the indexes of its replicas, or 0
 * @param executions creates an observer for each replica
 * @param tombstoneGrace how long eventual replicas keep tombstones; only a simulation changes it
 * @param currentFounders the founders that the configuration names now, which may have moved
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
    Supplier<Map<String, Endpoint>> currentFounders) {
  /** The default of {@link #tombstoneGrace}. */
  public static final Duration DEFAULT_TOMBSTONE_GRACE = Duration.ofHours(1);

  public ClusterParts {
    engineSettings = LocatedSettings.copyOf(engineSettings);
  }

  /** Returns parts with the system platform, default engine settings and no listeners. */
  public static ClusterParts of(
      ConsensusFactory consensus,
      PhysicalLogFactory log,
      StorageEngineFactory engine,
      PeerTransport peers) {
    return new ClusterParts(
        Platform.system(),
        consensus,
        log,
        engine,
        Map.of(),
        StorageListener.logging(),
        peers,
        ClusterListener.NONE,
        0,
        () -> ExecutionListener.NONE,
        DEFAULT_TOMBSTONE_GRACE,
        Map::of);
  }

  public ClusterParts platform(Platform other) {
    return new ClusterParts(
        other,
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
        currentFounders);
  }

  /** Returns a copy with other engine settings and another storage listener. */
  public ClusterParts engine(Map<String, String> settings, StorageListener other) {
    return new ClusterParts(
        platform,
        consensus,
        log,
        engine,
        settings,
        other,
        peers,
        listener,
        memoryBytes,
        executions,
        tombstoneGrace,
        currentFounders);
  }

  public ClusterParts listener(ClusterListener other) {
    return new ClusterParts(
        platform,
        consensus,
        log,
        engine,
        engineSettings,
        storage,
        peers,
        other,
        memoryBytes,
        executions,
        tombstoneGrace,
        currentFounders);
  }

  public ClusterParts memoryBytes(long other) {
    return new ClusterParts(
        platform,
        consensus,
        log,
        engine,
        engineSettings,
        storage,
        peers,
        listener,
        other,
        executions,
        tombstoneGrace,
        currentFounders);
  }

  public ClusterParts executions(Supplier<ExecutionListener> other) {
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
        other,
        tombstoneGrace,
        currentFounders);
  }

  public ClusterParts tombstoneGrace(Duration other) {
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
        other,
        currentFounders);
  }

  public ClusterParts currentFounders(Supplier<Map<String, Endpoint>> other) {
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
        other);
  }
}
