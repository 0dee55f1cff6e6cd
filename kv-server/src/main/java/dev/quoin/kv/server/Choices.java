package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.StoreConfig;
import dev.quoin.kv.spi.internal.DefaultValues;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Combines a configuration with the components that the application chose in code. A choice
 * replaces a default. It never overrides a setting that the user wrote, and is never ignored.
 */
final class Choices {
  private Choices() {}

  /**
   * Returns the configuration in effect.
   *
   * @throws KvException INVALID_ARGUMENT if a choice contradicts a setting or would have no effect
   */
  static NodeConfig apply(NodeConfig config, NodeParts parts) {
    ClusterConfig cluster = config.cluster();
    if (cluster == null) {
      checkStandalone(parts);
    }
    return new NodeConfig(
        config.name(),
        config.clusterId(),
        cluster == null ? null : cluster(cluster, Choice.in(parts.peerTransports())),
        store(config.store(), config.backup(), parts),
        config.sessions(),
        listeners(config.listeners(), Choice.in(parts.transports())),
        config.dispatch(),
        config.shutdownTimeout(),
        config.security(),
        config.backup());
  }

  private static void checkStandalone(NodeParts parts) {
    Choice<?> log = Choice.in(parts.logs());
    if (log != null) {
      throw needsCluster(log.source(), "replication log");
    }
    // A transport's module chooses for clients and peers alike, and has an effect on the former.
    Choice<?> peers = Choice.in(parts.peerTransports());
    Choice<?> clients = Choice.in(parts.transports());
    if (peers != null && (clients == null || !clients.source().equals(peers.source()))) {
      throw needsCluster(peers.source(), "transport between nodes");
    }
  }

  static KvException needsCluster(String source, String layer) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "%s would have no effect: quoin.cluster.founders is empty, and a standalone node has no %s; remove it, or configure a cluster"
            .formatted(source, layer));
  }

  private static StoreConfig store(
      StoreConfig store, @Nullable BackupConfig backup, NodeParts parts) {
    Choice<StorageEngineFactory> choice = Choice.in(parts.engines());
    if (choice == null) {
      return store;
    }
    String engine = choice.chosen().name();
    if (!engine.equals(store.engine()) && !DefaultValues.contains(store.engine())) {
      throw contradiction(choice, "engine " + engine, "quoin.store.engine is " + store.engine());
    }
    Path data = choice.chosen().defaultDirectory().orElse(store.data());
    if (!absolute(data).equals(absolute(store.data()))) {
      if (!DefaultValues.contains(store.data())) {
        throw contradiction(choice, "directory " + data, "quoin.store.data is " + store.data());
      }
      // Earlier releases ignored the choice, so the node's data may be in the default directory.
      FileStore files = parts.platform().files();
      if (holdsStore(files, store.data()) && !holdsStore(files, data)) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s chooses the directory %s, which holds no store, but the default of quoin.store.data, %s, holds one; move that store, or set quoin.store.data to the module's directory to start empty"
                .formatted(choice.source(), data, absolute(store.data())));
      }
      if (backup != null) {
        // The configuration checks that backups are not stored inside quoin.store.data.
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s chooses the directory %s, but quoin.backup needs it in the configuration; set quoin.store.data to it"
                .formatted(choice.source(), data));
      }
    }
    return new StoreConfig(
        engine,
        data,
        store.durability(),
        store.valueLimitBytes(),
        store.keyspaceLimit(),
        store.settings());
  }

  private static boolean holdsStore(FileStore files, Path directory) {
    return files.exists(directory) && EngineDirectory.engineAt(files, directory) != null;
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** The choice is for the listeners that name its transport, or else for those that name none. */
  private static List<ListenerConfig> listeners(
      List<ListenerConfig> listeners, @Nullable Choice<ServerTransportFactory> choice) {
    if (choice == null) {
      return listeners;
    }
    String transport = choice.chosen().name();
    if (listeners.stream().anyMatch(each -> each.transport().equals(transport))) {
      return listeners;
    }
    if (listeners.stream().noneMatch(each -> DefaultValues.contains(each.transport()))) {
      throw contradiction(
          choice,
          "transport " + transport,
          listeners.stream()
              .map(it -> "quoin.listeners.%s.transport is %s".formatted(it.name(), it.transport()))
              .collect(Collectors.joining(" and ")));
    }
    return listeners.stream()
        .map(
            it ->
                DefaultValues.contains(it.transport())
                    ? new ListenerConfig(
                        it.name(), transport, it.options(), it.settings(), it.tls())
                    : it)
        .toList();
  }

  private static ClusterConfig cluster(
      ClusterConfig cluster, @Nullable Choice<PeerTransportFactory> choice) {
    if (choice == null || choice.chosen().name().equals(cluster.peerTransport())) {
      return cluster;
    }
    if (!DefaultValues.contains(cluster.peerTransport())) {
      throw contradiction(
          choice,
          "transport " + choice.chosen().name(),
          "quoin.cluster.peer.transport is " + cluster.peerTransport());
    }
    return new ClusterConfig(
        cluster.founders(),
        cluster.host(),
        choice.chosen().name(),
        cluster.listen(),
        cluster.peer(),
        cluster.shards(),
        cluster.heartbeat(),
        cluster.logBytes(),
        cluster.tls(),
        cluster.maxClockSkew(),
        cluster.zone(),
        cluster.repairDelay());
  }

  private static KvException contradiction(Choice<?> choice, String chosen, String configured) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "%s chooses the %s, but %s; remove one of them, or make them agree"
            .formatted(choice.source(), chosen, configured));
  }
}
