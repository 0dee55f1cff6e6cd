package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The storage engines on the class path, by name, and the rule that picks one for a directory. */
record InstalledEngines(SortedMap<String, StorageEngineFactory> byName) {
  /** The default of nodes and of the {@code kv} command too. */
  private static final String DEFAULT = "mmap";

  /** What a cluster node writes into its marker in place of an engine's name. */
  private static final String CLUSTER_NODE = "cluster";

  /** Tries the context class loader, then this class's; they can differ in a plugin or web app. */
  static InstalledEngines load() {
    SortedMap<String, StorageEngineFactory> found = new TreeMap<>();
    Consumer<StorageEngineFactory> add = factory -> found.putIfAbsent(factory.name(), factory);
    ServiceLoader.load(StorageEngineFactory.class).forEach(add);
    if (found.isEmpty()) {
      ServiceLoader.load(StorageEngineFactory.class, InstalledEngines.class.getClassLoader())
          .forEach(add);
    }
    return new InstalledEngines(found);
  }

  StorageEngineFactory choose(FileStore files, Path directory) {
    String marked = EngineDirectory.engineAt(files, directory);
    String name = marked != null ? marked : byName.size() == 1 ? byName.firstKey() : DEFAULT;
    StorageEngineFactory factory = byName.get(name);
    if (factory != null) {
      return factory;
    }
    if (CLUSTER_NODE.equals(marked)) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "directory %s belongs to a cluster node, which an embedded store cannot open; start the node and connect with KvClient"
              .formatted(directory));
    }
    if (marked != null) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "directory %s holds the data of %s, which is not among the engines on the class path, %s; add that engine's module, or choose another directory"
              .formatted(directory, marked, byName.keySet()));
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        byName.isEmpty()
            ? "no storage engine is on the class path; add one, such as dev.quoin:kv-storage-mmap"
            : "several storage engines are on the class path, %s; open one of them and pass it to EmbeddedKv.open"
                .formatted(byName.keySet()));
  }
}
