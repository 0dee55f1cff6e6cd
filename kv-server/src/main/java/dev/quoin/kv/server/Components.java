package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node with its choices applied, and the factories that it names.
 *
 * @param transports the transport of each listener, by the listener's name
 * @param log finds the log on first use, because a standalone node needs one only for backups
 * @param cluster null for a standalone node
 */
record Components(
    NodeConfig config,
    Platform platform,
    StorageEngineFactory engine,
    Map<String, ServerTransportFactory> transports,
    PhysicalLogFactory log,
    @Nullable OfCluster cluster,
    List<DispatchListener> dispatchListeners,
    StorageListener storageListener,
    ClusterListener clusterListener) {
  /** The layers that only a cluster node has. */
  record OfCluster(PeerTransportFactory peers, ConsensusFactory consensus) {}

  /** Returns a copy with the node's own tracer, record of engines and metrics. */
  Components observedBy(OpenEngines engines, Telemetry telemetry) {
    return new Components(
        config,
        platform.withTracer(platform.tracer().with("quoin.node", config.name())),
        engines.track(engine),
        transports,
        log,
        cluster,
        dispatchListeners,
        telemetry.before(storageListener),
        telemetry.before(clusterListener));
  }
}
