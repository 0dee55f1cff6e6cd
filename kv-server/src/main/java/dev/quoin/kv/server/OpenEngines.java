package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Tracks the engines that a node opens, one per replica, to sum their statistics. */
final class OpenEngines {
  /** Weak references, because this class is not notified when an engine is closed. */
  private final Queue<WeakReference<StorageEngine>> engines = new ConcurrentLinkedQueue<>();

  /** Wraps a factory so that the engines it opens are tracked. */
  StorageEngineFactory track(StorageEngineFactory factory) {
    return new StorageEngineFactory() {
      @Override
      public String name() {
        return factory.name();
      }

      @Override
      public StorageEngine open(
          Path directory,
          Platform platform,
          StorageListener listener,
          Map<String, String> settings) {
        StorageEngine engine = factory.open(directory, platform, listener, settings);
        engines.add(new WeakReference<>(engine));
        return engine;
      }
    };
  }

  /** Returns the statistics summed over all open engines. */
  EngineStatistics statistics() {
    long entries = 0;
    long live = 0;
    long disk = 0;
    long index = 0;
    long pending = 0;
    for (Iterator<WeakReference<StorageEngine>> all = engines.iterator(); all.hasNext(); ) {
      StorageEngine engine = all.next().get();
      try {
        if (engine == null) {
          all.remove();
          continue;
        }
        EngineStatistics engineStatistics = engine.statistics();
        entries += engineStatistics.entries();
        live += engineStatistics.liveBytes();
        disk += engineStatistics.diskBytes();
        index += engineStatistics.indexBytes();
        pending += engineStatistics.pendingBytes();
      } catch (KvException e) {
        if (e.code() != ErrorCode.CLOSED) {
          throw e;
        }
        all.remove();
      }
    }
    return new EngineStatistics(entries, live, disk, index, pending, Map.of());
  }
}
