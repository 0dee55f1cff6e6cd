package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Tracks the engines that a node opens, one per replica, to sum their statistics and to compact
 * them.
 */
final class OpenEngines {
  /** Weak references, because this class is not notified when an engine is closed. */
  private final Queue<WeakReference<StorageEngine>> engines = new ConcurrentLinkedQueue<>();

  void add(StorageEngine engine) {
    engines.add(new WeakReference<>(engine));
  }

  /** Returns a factory whose engines are tracked, except those that only a salvage reads. */
  StorageEngineFactory track(StorageEngineFactory factory) {
    return new StorageEngineFactory() {
      @Override
      public String name() {
        return factory.name();
      }

      @Override
      public boolean holdsLongKeys() {
        return factory.holdsLongKeys();
      }

      @Override
      public void checkSettings(Map<String, String> settings) {
        factory.checkSettings(settings);
      }

      @Override
      public Optional<Path> defaultDirectory() {
        return factory.defaultDirectory();
      }

      @Override
      public boolean recognizes(FileStore files, Path directory) {
        return factory.recognizes(files, directory);
      }

      @Override
      public StorageEngine open(
          Path directory,
          Platform platform,
          StorageListener listener,
          Map<String, String> settings) {
        StorageEngine engine = factory.open(directory, platform, listener, settings);
        add(engine);
        return engine;
      }

      @Override
      public StorageEngine openDamaged(
          Path directory,
          Platform platform,
          Map<String, String> settings,
          Consumer<Damage> findings) {
        return factory.openDamaged(directory, platform, settings, findings);
      }
    };
  }

  /** Returns the statistics summed over all open engines. */
  EngineStatistics statistics() {
    List<EngineStatistics> all = new ArrayList<>();
    forEach(engine -> all.add(engine.statistics()));
    return new EngineStatistics(
        sum(all, EngineStatistics::entries),
        sum(all, EngineStatistics::liveBytes),
        sum(all, EngineStatistics::diskBytes),
        sum(all, EngineStatistics::indexBytes),
        sum(all, EngineStatistics::pendingBytes),
        Map.of());
  }

  private static long sum(List<EngineStatistics> all, ToLongFunction<EngineStatistics> field) {
    return all.stream().mapToLong(field).sum();
  }

  /** Runs a task on one open engine after another, and forgets those that are closed. */
  void forEach(Consumer<StorageEngine> task) {
    for (Iterator<WeakReference<StorageEngine>> all = engines.iterator(); all.hasNext(); ) {
      StorageEngine engine = all.next().get();
      try {
        if (engine == null) {
          all.remove();
        } else {
          task.accept(engine);
        }
      } catch (KvException e) {
        if (e.code() != ErrorCode.CLOSED) {
          throw e;
        }
        all.remove();
      }
    }
  }
}
