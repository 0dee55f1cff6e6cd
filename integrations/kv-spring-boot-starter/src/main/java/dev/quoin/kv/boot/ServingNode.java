package dev.quoin.kv.boot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The node that serves an embedded store. Application contexts that share the store, as in tests,
 * also share the node. Loaded only if {@code kv-server} is present. Thread-safe.
 */
final class ServingNode {
  private record Running(Node node, ServeProperties properties, Set<Object> users) {}

  private static final Map<EmbeddedKv, Running> NODES = new HashMap<>();

  private ServingNode() {}

  /** Serves a store, and returns the action that ends this context's use of the node. */
  static synchronized Runnable serve(EmbeddedKv kv, String data, ServeProperties properties) {
    Running running =
        NODES.computeIfAbsent(
            kv, absent -> new Running(start(kv, data, properties), properties, new HashSet<>()));
    if (!running.properties.equals(properties)) {
      throw new StartupException(
          "Another application context already serves this store with other quoin.serve.settings.",
          "Use the same settings, or give each context its own quoin.data.",
          null);
    }
    Object user = new Object();
    running.users.add(user);
    return () -> release(kv, running, user);
  }

  private static synchronized void release(EmbeddedKv kv, Running running, Object user) {
    if (running.users.remove(user) && running.users.isEmpty()) {
      NODES.remove(kv);
      running.node.close();
    }
  }

  private static Node start(EmbeddedKv kv, String data, ServeProperties properties) {
    Map<String, String> values = new HashMap<>();
    properties.settings().forEach((path, value) -> values.put("quoin." + path, value));
    values.values().removeIf(String::isBlank);
    // Not every engine reports its directory.
    values.putIfAbsent("quoin.store.data", data);
    // Backups in S3 need the AWS variables. Those that start with QUOIN_ are Spring's properties.
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(name -> name.startsWith("QUOIN_"));
    try {
      return Node.builder()
          .store(kv)
          .settings(NodeSettings.of(values, "quoin.serve.settings", environment))
          .start();
    } catch (KvException e) {
      throw new StartupException(
          "Cannot serve the embedded store: " + e.getMessage(),
          e.code() == ErrorCode.IN_USE
              ? "Choose a free port with quoin.serve.settings.listeners.main.endpoint=localhost:PORT."
              : "Check quoin.serve.settings. A node's setting quoin.NAME is the property quoin.serve.settings.NAME.",
          e);
    }
  }
}
