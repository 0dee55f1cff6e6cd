package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node with its choices applied, and the factories that it names. Each is
 * looked up on first use, which throws INVALID_ARGUMENT if it is missing. A standalone node thus
 * needs no log, and a check can report every problem.
 *
 * @param heap the part of the heap from which the node derives its limits
 * @param served the application's store, or null if the node opens its own
 */
record Components(
    NodeConfig config,
    NodeSettings settings,
    Platform platform,
    HeapShare heap,
    @Nullable EmbeddedKv served,
    Supplier<StorageEngineFactory> engine,
    Function<ListenerConfig, ServerTransportFactory> transports,
    Supplier<PhysicalLogFactory> log,
    Supplier<PeerTransportFactory> peers,
    Supplier<ConsensusFactory> consensus,
    List<DispatchListener> dispatchListeners,
    StorageListener storageListener,
    ClusterListener clusterListener) {
  /** Returns a copy with the node's own tracer, record of engines and metrics. */
  Components observedBy(OpenEngines engines, Telemetry telemetry) {
    return new Components(
        config,
        settings,
        platform.withTracer(platform.tracer().with("quoin.node", config.name())),
        heap,
        served,
        () -> engines.track(engine.get()),
        transports,
        log,
        peers,
        consensus,
        dispatchListeners,
        served == null ? telemetry.before(storageListener) : storageListener,
        telemetry.before(clusterListener));
  }
}
