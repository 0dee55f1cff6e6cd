package dev.quoin.kv.bench.contender;

import static dev.quoin.kv.spi.storage.Durability.BUFFERED;
import static dev.quoin.kv.spi.storage.Durability.NONE;
import static dev.quoin.kv.spi.storage.Durability.SYNC;
import static java.util.function.Predicate.not;

import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The registry of contenders: the engines found by {@link ServiceLoader} or named by the user, raw
 * RocksDB and LMDB, and third-party stores.
 *
 * @param classes the names of further engine or factory classes
 * @param settings engine settings by {@code ENGINE.NAME}
 * @param named names that the user has chosen. {@code ENGINE:LABEL}, here or in a setting, adds a
 *     copy of an engine that has only its own settings
 * @param direct whether to call engines through the storage SPI instead of {@code Kv}
 */
public record Contenders(
    List<String> classes, Map<String, String> settings, List<String> named, boolean direct)
    implements Serializable {
  static final String DEFAULTS = "through Kv; default settings";

  /** The name of the LMDB engine without a flush per commit. */
  private static final String FAST_LMDB = "lmdb-fast";

  private static final Map<String, Integer> ENGINE_ORDER = Map.of("mmap", 0, "rocks", 1, "lmdb", 2);

  private static final Pattern COPY = Pattern.compile("(([^:]+):[\\w-]+)(\\..+)?");

  /** An engine with the settings of one contender. */
  private record Configured(StorageEngineFactory factory, Map<String, String> settings) {}

  /** Returns the registered engines with default settings, and the other stores. */
  public static Contenders defaults() {
    return new Contenders(List.of(), Map.of(), List.of(), false);
  }

  /**
   * Returns all contenders by name, in display order.
   *
   * @throws IllegalArgumentException if a class or a setting is unusable
   */
  public Map<String, ContenderKind> all() {
    Map<String, ContenderKind> kinds = new LinkedHashMap<>();
    engines().forEach((name, engine) -> kinds.put(name, kind(name, engine)));
    others().forEach(kind -> kinds.putIfAbsent(kind.name(), kind));
    return kinds;
  }

  /** Returns the names of the engines that {@link #classes} add. */
  public List<String> added() {
    return classes.stream().map(name -> EngineClass.load(name).name()).toList();
  }

  /**
   * Opens one of the engines.
   *
   * @throws IllegalArgumentException if there is none with that name
   */
  public StorageEngine open(String name, Path directory) {
    Map<String, Configured> engines = engines();
    Configured engine = engines.get(name);
    if (engine == null) {
      throw new IllegalArgumentException(
          "engine: %s (expected: one of %s)".formatted(name, engines.keySet()));
    }
    return open(engine.factory(), directory, engine.settings());
  }

  private static StorageEngine open(
      StorageEngineFactory factory, Path directory, Map<String, String> settings) {
    return factory.open(directory, Platform.system(), StorageListener.logging(), settings);
  }

  private Map<String, Configured> engines() {
    Map<String, Configured> engines = new LinkedHashMap<>();
    factories()
        .forEach((name, factory) -> {
          engines.put(name, new Configured(factory, settingsOf(name)));
          if (name.equals("lmdb") && !direct && !settings.containsKey("lmdb.crash-safety")) {
            Map<String, String> fast = settingsOf(name);
            fast.put("crash-safety", "process-end");
            engines.put(FAST_LMDB, new Configured(factory, fast));
          }
          Stream.concat(named.stream(), settings.keySet().stream())
              .map(COPY::matcher)
              .filter(copy -> copy.matches() && copy.group(2).equals(name))
              .map(copy -> copy.group(1))
              .forEach(copy -> engines.put(copy, new Configured(factory, settingsOf(copy))));
        });
    List<String> settable = engines.keySet().stream().filter(not(FAST_LMDB::equals)).toList();
    for (String setting : settings.keySet()) {
      if (settable.stream().noneMatch(name -> setting.startsWith(name + "."))) {
        throw new IllegalArgumentException(
            "--set: %s (expected: ENGINE.NAME=VALUE for one of %s)".formatted(setting, settable));
      }
    }
    return engines;
  }

  private Map<String, StorageEngineFactory> factories() {
    Map<String, StorageEngineFactory> factories = new LinkedHashMap<>();
    Stream.concat(
            ServiceLoader.load(StorageEngineFactory.class).stream()
                .map(ServiceLoader.Provider::get),
            classes.stream().distinct().map(EngineClass::load))
        .sorted(Comparator.comparing(factory -> ENGINE_ORDER.getOrDefault(factory.name(), 9)))
        .forEach(factory -> {
          StorageEngineFactory other = factories.put(factory.name(), factory);
          if (other != null
              && (other.getClass() != factory.getClass() || other instanceof EngineClass)) {
            throw new IllegalArgumentException("two engines are named " + factory.name());
          }
        });
    return factories;
  }

  private Map<String, String> settingsOf(String contender) {
    Map<String, String> own = new TreeMap<>();
    settings.forEach((name, value) -> {
      if (name.startsWith(contender + ".")) {
        own.put(name.substring(contender.length() + 1), value);
      }
    });
    return own;
  }

  private ContenderKind kind(String contender, Configured configured) {
    StorageEngineFactory factory = configured.factory();
    Map<String, String> own = configured.settings();
    Map<Durability, String> durabilities =
        new EnumMap<>(Map.of(NONE, "Durability.NONE", BUFFERED, "Durability.BUFFERED"));
    if (!contender.equals(FAST_LMDB)) {
      durabilities.put(SYNC, "Durability.SYNC, group commit");
    }
    factory.checkSettings(own);
    Map<String, String> belowSync = new TreeMap<>(own);
    StringJoiner described = new StringJoiner(", ").setEmptyValue("default settings");
    own.forEach((name, value) -> described.add(name + "=" + value));
    // Raw LMDB does not flush below SYNC, and a direct run exists to be compared with it.
    if (direct && factory.name().equals("lmdb") && !own.containsKey("crash-safety")) {
      belowSync.put("crash-safety", "process-end");
      described.add("crash-safety=process-end unless SYNC, to match lmdb-raw");
    }
    return new ContenderKind(
        contender,
        Role.ENGINE,
        true,
        durabilities,
        (direct ? "storage SPI, without Kv; " : "through Kv; ") + described,
        setup -> {
          StorageEngine engine =
              open(
                  factory,
                  setup.directory().resolve("engine"),
                  setup.durability() == SYNC ? own : belowSync);
          return direct ? new DirectContender(engine, setup) : new KvContender(engine, setup);
        });
  }

  private static List<ContenderKind> others() {
    return List.of(
        new ContenderKind(
            "rocksdb-raw",
            Role.RAW,
            true,
            Map.of(
                NONE,
                    "same as BUFFERED (without the write-ahead log, RocksDB keeps only flushed"
                        + " data)",
                BUFFERED, "write-ahead log, sync=false",
                SYNC, "write-ahead log, sync=true, group commit"),
            "same as the rocks engine: one column family; 512 MiB for the block cache and 4"
                + " memtables of 64 MiB; Bloom filters in files and memtables; 4 KiB blocks; LZ4; write-ahead log up to 256 MiB;"
                + " native objects reused",
            RocksContender::new),
        new ContenderKind(
            "lmdb-raw",
            Role.RAW,
            true,
            Map.of(
                NONE, "same as BUFFERED (NOSYNC is the weakest mode without WRITEMAP)",
                BUFFERED, "NOSYNC, one transaction per write",
                SYNC, "one synced transaction per write; no group commit"),
            "NOTLS; pooled read transactions with reset() and renew(); values copied to"
                + " the heap; map size fixed in advance",
            LmdbContender::new),
        new ContenderKind(
            "mvstore",
            Role.PEER,
            true,
            Map.of(
                NONE, "background commit once per second",
                BUFFERED, "commit() per write",
                SYNC, "commit() and sync() per write"),
            "cache of a quarter of the heap, up to 256 MiB; no compression; retention time 1 s"
                + " unless SYNC; settle calls compactFile twice",
            MvStoreContender::new),
        new ContenderKind(
            "xodus",
            Role.PEER,
            true,
            Map.of(
                NONE, "same as BUFFERED (every commit is written to the operating system)",
                BUFFERED, "commit per write, durableWrite=false",
                SYNC, "commit per write, durableWrite=true"),
            "Environment API; log cache of a quarter of the heap, up to 256 MiB; exclusive write"
                + " transactions; continuous garbage collection without deletion delay; settle"
                + " triggers collection and waits until the log size is stable",
            XodusContender::new),
        new ContenderKind(
            "mapdb",
            Role.PEER,
            true,
            Map.of(
                NONE, "no transactions (the file cannot be reopened after a crash)",
                BUFFERED, "transactionEnable, commit() per write, fileSyncDisable",
                SYNC, "transactionEnable, commit() per write"),
            "BTreeMap in a memory-mapped file; delta-packed keys; values over 128 bytes stored"
                + " outside the tree nodes; settle calls compact()",
            MapDbContender::new),
        new ContenderKind(
            "chronicle",
            Role.PEER,
            false,
            Map.of(
                NONE, "same as BUFFERED",
                BUFFERED, "writes go to a shared memory mapping"),
            "unordered; sized in advance for the number of entries; checksums on; no batches; SYNC"
                + " is not supported",
            ChronicleContender::new));
  }
}
