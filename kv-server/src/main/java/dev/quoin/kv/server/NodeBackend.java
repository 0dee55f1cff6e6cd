package dev.quoin.kv.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.server.access.CatalogGuard;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The source of a node's data: a local store or a cluster. Thread-safe. */
interface NodeBackend extends CatalogGuard.Keyspaces {
  /** Returns the service that executes requests. It answers Describe with {@code facts}. */
  RequestService requests(Supplier<Map<String, String>> facts);

  /** Returns this backend's part of the {@code Describe} response, in display order. */
  Map<String, String> facts();

  /** Returns whether the backend expects to be able to execute requests. */
  default boolean isReady() {
    return obstacle() == null;
  }

  /** Returns why the backend is not ready, or null if it is. */
  @Nullable String obstacle();

  int sessions();

  /** Returns the number of open snapshots. In a cluster, each replica's part counts as one. */
  int snapshots();

  /** Returns the keyspaces that have a capacity, with the entries that this node has evicted. */
  List<EvictionLog.Summary> evictions();

  /** Returns the view of the data that backups read. */
  Export export();

  /** Returns the cluster, or null for a standalone node. */
  @Nullable Cluster cluster();

  /** Publishes the node's client endpoints, by transport name. */
  void advertise(Map<String, Endpoint> endpoints);

  /**
   * Returns a future that completes with an IN_DOUBT exception when a failure forces the node to
   * stop. It completes on the thread that detected the failure.
   */
  CompletableFuture<KvException> failure();
}
