package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.entry.TransformCheck;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Refuses an engine that is too small for the cluster's keys, and one whose values are transformed,
 * unless the operator accepts a plain log and the secret is right.
 *
 * <p>Replicas open only after the node has started. By then it could have joined a cluster, or
 * created a replica with a wrong secret, so it tries one engine first.
 */
public final class EngineCheck {
  /** No group has this name, so the node deletes the directory if a crash leaves it behind. */
  private static final String SCRATCH = "check";

  private EngineCheck() {}

  /** Throws UNSUPPORTED if the node's engine cannot hold the keys that its settings allow. */
  public static void checkKeyLimit(ClusterOptions options, ClusterParts parts) {
    KeyspaceLimits.checkEngine(
        parts.engine().name(),
        parts.engine().holdsLongKeys(),
        "key-limit",
        options.first().limits().keyBytes());
  }

  /**
   * Throws UNSUPPORTED if the node's engine cannot hold the keys of one of the cluster's keyspaces.
   */
  public static void checkKeyLimits(CatalogState state, StorageEngineFactory engine) {
    if (!engine.holdsLongKeys()) {
      KeyspaceLimits.checkEngine(engine.name(), false, state.keyspaces().values());
    }
  }

  /** Tries the engine of a stored replica, or else an empty one. Throws INVALID_ARGUMENT. */
  public static void beforeStart(ClusterParts parts, NodeDirectory directory) {
    FileStore files = parts.platform().files();
    for (Path home : replicas(files, directory.groups())) {
      Path engine = ReplicaDirectory.open(files, home).engine();
      if (files.exists(engine.resolve(EngineDirectory.MARK)) && isConclusive(parts, engine)) {
        return;
      }
    }
    ReplicaDirectory scratch = ReplicaDirectory.open(files, directory.groups().resolve(SCRATCH));
    try {
      var _ = isConclusive(parts, scratch.engine());
    } finally {
      scratch.destroy();
    }
  }

  private static List<Path> replicas(FileStore files, Path groups) {
    try {
      return files.exists(groups)
          ? files.list(groups).stream()
              .filter(home -> home.getFileName().toString().matches("[0-9]+"))
              .sorted()
              .toList()
          : List.of();
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + groups + ": " + e, e);
    }
  }

  /** Returns false if the engine is empty or does not open, which its replica will deal with. */
  private static boolean isConclusive(ClusterParts parts, Path directory) {
    try (StorageEngine engine =
        ReplicaStorage.open(
            parts.engine(),
            directory,
            parts.platform(),
            parts.storage(),
            parts.engineSettings(),
            parts.acceptsPlainLog())) {
      return !engine.tableNames().isEmpty();
    } catch (KvException e) {
      if (e.code() == ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      return false;
    }
  }

  /** Throws INVALID_ARGUMENT if a replica must not use an open engine. */
  static void check(StorageEngine engine, boolean acceptsPlainLog) {
    if (!acceptsPlainLog && engine.capabilities().contains(Capability.TRANSFORMED_VALUES)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "a ValueTransform does not cover the log of a cluster node, which would hold the values in plain text; use an encrypted volume, or a Codec that encrypts in the application, which also covers backups; to keep the transform with a plain log, set quoin.cluster.accept-plain-log = true");
    }
    TransformCheck.run(engine);
  }
}
