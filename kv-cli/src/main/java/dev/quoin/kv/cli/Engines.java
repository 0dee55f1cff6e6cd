package dev.quoin.kv.cli;

import dev.quoin.kv.consensus.cluster.recovery.NodeStorage;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The engines that a directory can be opened with. */
final class Engines {
  /** The one that a store is made with unless its user says otherwise. */
  static final String DEFAULT = "mmap";

  /** Larger than all the rest of the distribution, which leaves it out. */
  private static final String ROCKS = "rocks";

  private Engines() {}

  /** Says how an engine is installed that the distribution has in an archive of its own. */
  static void check(String name) {
    if (name.equals(ROCKS) && !all().containsKey(name)) {
      throw new UsageException(
          "engine rocks is not installed: unpack quoin-rocks-%s.tar.gz over the distribution, by tar -xzf quoin-rocks-%s.tar.gz --strip-components=1 -C %s"
              .formatted(
                  KvCommand.VERSION,
                  KvCommand.VERSION,
                  System.getProperty("quoin.kv.home", "DIR")));
    }
  }

  /** Returns the factory of an engine, or null if there is none of that name. */
  static @Nullable StorageEngineFactory named(String name) {
    // Without a look into every library for others.
    return name.equals(DEFAULT) ? new MmapEngineFactory() : all().get(name);
  }

  /** Returns what opens the files of stopped nodes with an engine. */
  static NodeStorage storage(String name, Map<String, String> settings) {
    check(name);
    StorageEngineFactory factory = named(name);
    if (factory == null) {
      throw new UsageException(
          "engine: " + name + " (expected: " + String.join(", ", names()) + ")");
    }
    return new NodeStorage(Platform.system(), new MmapLogFactory(), factory, settings);
  }

  /** Returns the names of all that are there. */
  static SortedSet<String> names() {
    return new TreeSet<>(all().keySet());
  }

  private static Map<String, StorageEngineFactory> all() {
    Map<String, StorageEngineFactory> known = new TreeMap<>();
    ServiceLoader.load(StorageEngineFactory.class)
        .forEach(factory -> known.put(factory.name(), factory));
    return known;
  }
}
