package dev.quoin.kv.cli.command;

import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

public final class Engines {
  /** Shipped separately, because RocksDB is larger than the rest of the distribution. */
  private static final String ROCKS = "rocks";

  private Engines() {}

  /** Fails with installation instructions if {@code name} is RocksDB and it is not installed. */
  public static void check(String name) {
    if (name.equals(ROCKS) && !all().containsKey(name)) {
      throw new UsageException(
          "engine rocks is not installed; unpack quoin-rocks-%s.tar.gz over the distribution with: tar -xzf quoin-rocks-%s.tar.gz --strip-components=1 -C %s"
              .formatted(
                  Release.VERSION, Release.VERSION, System.getProperty("quoin.kv.home", "DIR")));
    }
  }

  /** Returns the factory of the named engine, or null if it is not installed. */
  static @Nullable StorageEngineFactory named(String name) {
    return StoreOpener.find(name, Thread.currentThread().getContextClassLoader());
  }

  /** Returns a {@link NodeStorage} for offline access to node directories with the named engine. */
  public static NodeStorage storage(String name, Map<String, String> settings) {
    check(name);
    StorageEngineFactory factory = named(name);
    if (factory == null) {
      throw new UsageException(
          "engine: " + name + " (expected: " + String.join(", ", names()) + ")");
    }
    return new NodeStorage(Platform.system(), new MmapLogFactory(), factory, settings);
  }

  /** Returns the name of the engine whose data files are in a directory, or null. */
  static @Nullable String recognize(FileStore files, Path directory) {
    return all().values().stream()
        .filter(factory -> factory.recognizes(files, directory))
        .map(StorageEngineFactory::name)
        .findFirst()
        .orElse(null);
  }

  static SortedSet<String> names() {
    return new TreeSet<>(all().keySet());
  }

  private static Map<String, StorageEngineFactory> all() {
    return StoreOpener.engines(Thread.currentThread().getContextClassLoader());
  }
}
