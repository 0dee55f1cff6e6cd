package dev.quoin.kv.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One node's interface to its cluster. Thread-safe. Deadlines are on the platform's monotonic
 * clock.
 */
@Internal
public interface Cluster extends ClusterData, ClusterAdministration, ClusterReports, AutoCloseable {
  /** Publishes this node's client endpoints, keyed by protocol name, in the catalog. */
  void serves(Map<String, Endpoint> endpoints);

  /** Returns the status that this node reports to clients. */
  default MemberStatus memberStatus() {
    CatalogState catalog = catalog();
    Map<String, Integer> registered = new TreeMap<>();
    for (CatalogState.Node node : catalog.nodes().values()) {
      if (node.state() != CatalogState.NodeState.REMOVED) {
        registered.put(node.name(), node.featureLevel());
      }
    }
    Set<String> running = runningLevels().keySet();
    return new MemberStatus(
        catalog.epoch(),
        Feature.LATEST_LEVEL,
        catalog.featureLevel(),
        registered,
        redundancy().stopObstacles(),
        List.copyOf(stoppedNodes()),
        registered.keySet().stream().filter(name -> !running.contains(name)).toList());
  }

  /**
   * Returns a future that completes after a fatal error, such as a failed disk or replica. Its
   * value is an IN_DOUBT exception that gives the reason. The node no longer participates in the
   * cluster and must be stopped.
   */
  CompletableFuture<KvException> failure();

  /**
   * Returns an I/O error of the node's files, or null. Unlike {@link #failure}, which is the first
   * error of any kind, it includes one that occurred while the node was stopping.
   */
  default @Nullable KvException diskFailure() {
    return null;
  }

  /** Runs a task after {@link #close}, or now if already closed. Does nothing by default. */
  default void whenClosed(Runnable task) {}

  /**
   * Transfers leadership to other nodes where possible, and accepts none afterwards. The node goes
   * on serving. Blocks for at most a few seconds.
   */
  void handOver();

  /**
   * Transfers any remaining leadership, then stops the replicas and syncs their data. Blocks.
   * Idempotent.
   */
  @Override
  void close();
}
