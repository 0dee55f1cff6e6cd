package dev.quoin.kv.server.config;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.NodeLink;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Adapts the settings of a node to a store that the application has already opened. */
@Internal
public final class ServedConfig {
  private static final String DATA = "quoin.store.data";

  private ServedConfig() {}

  /**
   * Returns the configuration in effect, and warns of the settings that the store contradicts.
   *
   * @throws KvException INVALID_ARGUMENT if the settings describe a cluster, or the store's
   *     directory is unknown; CLOSED
   */
  public static NodeConfig of(NodeSettings settings, EmbeddedKv kv, HeapShare heap) {
    if (settings.config().cluster() != null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "NodeBuilder.store serves an embedded store, which cannot join a cluster; remove quoin.cluster.founders, or use KvMember");
    }
    StoreConfig store = describe(kv, settings);
    warnOfIgnored(settings, store);
    NodeConfig config = settings.derive(heap, store);
    // Settings that were made from a NodeConfig cannot be read again, and come back unchanged.
    return new NodeConfig(
        config.name(),
        config.clusterId(),
        null,
        store,
        config.sessions(),
        config.listeners(),
        dispatch(config.dispatch(), store),
        config.shutdownTimeout(),
        config.security(),
        config.backup(),
        config.consensus(),
        config.defaulted());
  }

  private static DispatchOptions dispatch(DispatchOptions given, StoreConfig store) {
    return new DispatchOptions(
        given.model(),
        given.threads(),
        given.queue(),
        given.queueDelay(),
        given.queueInterval(),
        given.longThreads(),
        given.longQueue(),
        store.durability() == Durability.SYNC,
        given.requestLimit(),
        given.byteLimit());
  }

  private static StoreConfig describe(EmbeddedKv kv, NodeSettings settings) {
    StorageEngine engine = NodeLink.engine(kv);
    if (NodeLink.directory(kv).isEmpty() && !settings.config().isSet(DATA)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "engine %s does not report its directory; set %s to it or, if it has none, to a directory for the node's files"
              .formatted(engine.name(), DATA));
    }
    EmbeddedOptions options = NodeLink.options(kv);
    return new StoreConfig(
        engine.name(),
        NodeLink.directory(kv).orElse(settings.config().store().data()),
        options.durability(),
        true,
        options.keyLimitBytes(),
        options.valueLimitBytes(),
        StoreConfig.DEFAULT_KEYSPACE_LIMIT,
        Map.of());
  }

  private static void warnOfIgnored(NodeSettings settings, StoreConfig actual) {
    StoreConfig given = settings.config().store();
    List<String> ignored = new ArrayList<>();
    if (!given.engine().equals(actual.engine())) {
      ignored.add("quoin.store.engine");
    }
    if (!absolute(given.data()).equals(absolute(actual.data()))) {
      ignored.add(DATA);
    }
    if (given.durability() != actual.durability()) {
      ignored.add("quoin.store.durability");
    }
    if (given.keyLimitBytes() != actual.keyLimitBytes()) {
      ignored.add("quoin.store.key-limit");
    }
    if (given.valueLimitBytes() != actual.valueLimitBytes()) {
      ignored.add("quoin.store.value-limit");
    }
    ignored.removeIf(name -> !settings.config().isSet(name));
    if (given.keyspaceLimit() != actual.keyspaceLimit()) {
      ignored.add("quoin.store.keyspaces");
    }
    if (!given.settings().isEmpty()) {
      ignored.add("quoin.store.settings");
    }
    if (!ignored.isEmpty()) {
      System.getLogger(NodeConfig.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "ignoring %s, because the application has opened the store with its own options"
                  .formatted(String.join(", ", ignored)));
    }
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
