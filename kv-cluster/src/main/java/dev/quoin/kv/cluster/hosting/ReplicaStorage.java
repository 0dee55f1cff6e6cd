package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.engine.OpenedEngines;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.IndexMemory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.StorageReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A decorated engine of a replica. A committed entry must be applied whatever memory it takes, and
 * the node must know that memory. If the decorator drops those two calls, the shard would stop for
 * good at the engine's limit, so they also go straight to the engine underneath.
 */
final class ReplicaStorage extends ForwardingStorageEngine {
  private final List<StorageEngine> underneath;

  private ReplicaStorage(StorageEngine decorator, List<StorageEngine> underneath) {
    super(decorator);
    this.underneath = underneath;
  }

  /** Opens an engine and marks it as a replica. Throws DAMAGED if it is unsafe to use. */
  static StorageEngine open(
      StorageEngineFactory factory,
      Path directory,
      Platform platform,
      StorageListener listener,
      Map<String, String> settings,
      boolean acceptsPlainLog) {
    Observer observer = new Observer(listener, new CopyOnWriteArrayList<>());
    StorageEngine engine;
    try {
      engine = factory.open(directory, platform, observer, settings);
    } catch (KvException e) {
      // To an engine, its files without their marker look like a directory of someone else.
      boolean lacksMarker =
          e.code() == ErrorCode.INVALID_ARGUMENT
              && factory.recognizes(platform.files(), directory)
              && !platform.files().exists(directory.resolve(EngineDirectory.MARK));
      throw lacksMarker
          ? KvException.notApplied(
              ErrorCode.DAMAGED, directory.resolve(EngineDirectory.MARK) + " is missing", e)
          : e;
    }
    if (engine.capabilities().contains(Capability.NO_SYNC)) {
      engine.close();
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "a node of a cluster needs an engine that can sync, and %s cannot with its settings"
                  .formatted(factory.name())
              + "; change quoin.store.settings");
    }
    check(engine, acceptsPlainLog);
    List<StorageEngine> underneath =
        observer.engines.stream().filter(it -> !it.equals(engine)).toList();
    engine.markAsReplica();
    underneath.forEach(StorageEngine::markAsReplica);
    return underneath.isEmpty() ? engine : new ReplicaStorage(engine, underneath);
  }

  private static void check(StorageEngine engine, boolean acceptsPlainLog) {
    try {
      // Without checksums, a damaged page may end the process, and do so again after every start.
      if (!engine.capabilities().contains(Capability.CHECKSUMS)) {
        engine.verify();
      }
      EngineCheck.check(engine, acceptsPlainLog);
    } catch (KvException e) {
      engine.close();
      throw e;
    }
  }

  @Override
  public <T> T readConsistently(Function<StorageReader, T> reads) {
    return delegate().readConsistently(reads);
  }

  @Override
  public IndexMemory indexMemory() {
    IndexMemory reported = super.indexMemory();
    return reported.equals(IndexMemory.NONE) ? underneath.get(0).indexMemory() : reported;
  }

  private record Observer(StorageListener listener, List<StorageEngine> engines)
      implements OpenedEngines {
    @Override
    public void opened(StorageEngine engine) {
      engines.add(engine);
    }

    @Override
    public void synced(long nanos, long writes) {
      listener.synced(nanos, writes);
    }

    @Override
    public void compactionStarted(long bytes) {
      listener.compactionStarted(bytes);
    }

    @Override
    public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
      listener.compactionEnded(nanos, bytesRead, bytesWritten);
    }

    @Override
    public void stalled(long nanos) {
      listener.stalled(nanos);
    }

    @Override
    public void damaged(String place) {
      listener.damaged(place);
    }

    @Override
    public void tailCut(String file, long bytes) {
      listener.tailCut(file, bytes);
    }

    @Override
    public void indexMemoryLow(long indexBytes, long limitBytes) {
      listener.indexMemoryLow(indexBytes, limitBytes);
    }

    @Override
    public void backgroundFailed(Throwable error) {
      listener.backgroundFailed(error);
    }

    @Override
    public void deviceFailed(Path directory, KvException failure) {
      listener.deviceFailed(directory, failure);
    }

    @Override
    public void hint(String message) {
      listener.hint(message);
    }
  }
}
