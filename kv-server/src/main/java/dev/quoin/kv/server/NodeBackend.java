package dev.quoin.kv.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a node answers from: a store of its own, or its part in a cluster. Thread-safe. */
interface NodeBackend {
  /**
   * Returns what carries requests out.
   *
   * @param facts what the node says of itself
   */
  RequestService requests(Supplier<Map<String, String>> facts);

  /** Returns what is to be said of this, in the order in which it is to be shown. */
  Map<String, String> facts();

  /** Returns whether requests can be carried out, as far as it can be told without trying. */
  boolean isReady();

  /** Returns how many sessions of clients there are. */
  int sessions();

  /** Returns the store or the cluster, as backups read it. */
  Export export();

  /** Returns the cluster, or null if this is a store of the node's own. */
  @Nullable Cluster cluster();

  /** Takes note of where the node listens, by the name of the wire. */
  void serves(Map<String, Endpoint> endpoints);

  /**
   * Returns what is completed when the node has to stop, on the thread that found it out: with
   * IN_DOUBT and a sentence for people.
   */
  CompletableFuture<KvException> failure();
}
