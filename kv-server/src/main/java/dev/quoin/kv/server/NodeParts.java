package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The pluggable components of a node. If two factories in a list have the same name, the first is
 * used. Immutable. {@link NodeBuilder} offers the same, and can also choose a factory in code.
 *
 * <p>The configuration selects among these factories by name.
 *
 * @param platform the clock, threads, randomness and file system
 * @param engines the available storage engines
 * @param transports the available client transports
 * @param logs the available replication logs; a cluster node uses the first
 * @param peerTransports the available transports between nodes
 * @param dispatchListeners are notified of the outcome of each request
 * @param storageListener is notified of storage engine events
 * @param clusterListener is notified of replication events on a cluster node
 */
public record NodeParts(
    Platform platform,
    List<StorageEngineFactory> engines,
    List<ServerTransportFactory> transports,
    List<PhysicalLogFactory> logs,
    List<PeerTransportFactory> peerTransports,
    List<DispatchListener> dispatchListeners,
    StorageListener storageListener,
    ClusterListener clusterListener) {
  /** Copies the lists. */
  public NodeParts {
    engines = List.copyOf(engines);
    transports = List.copyOf(transports);
    logs = List.copyOf(logs);
    peerTransports = List.copyOf(peerTransports);
    dispatchListeners = List.copyOf(dispatchListeners);
  }

  /** Returns the given components, followed by those that {@link ServiceLoader} finds. */
  public static NodeParts discovered(
      Platform platform,
      Collection<StorageEngineFactory> engines,
      Collection<ServerTransportFactory> transports,
      Collection<DispatchListener> dispatchListeners,
      StorageListener storageListener) {
    List<StorageEngineFactory> allEngines = new ArrayList<>(engines);
    allEngines.addAll(Layer.onClassPath(StorageEngineFactory.class));
    List<ServerTransportFactory> allTransports = new ArrayList<>(transports);
    allTransports.addAll(Layer.onClassPath(ServerTransportFactory.class));
    return new NodeParts(
        platform,
        allEngines,
        allTransports,
        Layer.onClassPath(PhysicalLogFactory.class),
        Layer.onClassPath(PeerTransportFactory.class),
        List.copyOf(dispatchListeners),
        storageListener,
        ClusterListener.NONE);
  }

  /** Returns a copy that records spans with the given tracer. */
  public NodeParts tracer(Tracer other) {
    return new NodeParts(
        platform.withTracer(other),
        engines,
        transports,
        logs,
        peerTransports,
        dispatchListeners,
        storageListener,
        clusterListener);
  }

  /** Returns a copy with the given cluster listener. */
  public NodeParts listener(ClusterListener other) {
    return new NodeParts(
        platform,
        engines,
        transports,
        logs,
        peerTransports,
        dispatchListeners,
        storageListener,
        other);
  }

  /** Returns the components that {@link ServiceLoader} finds, on the system platform. */
  public static NodeParts discovered() {
    return discovered(
        Platform.system(), List.of(), List.of(), List.of(), StorageListener.logging());
  }
}
