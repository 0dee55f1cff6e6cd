package dev.quoin.kv.bench.contender;

import static dev.quoin.kv.spi.storage.Durability.BUFFERED;
import static dev.quoin.kv.spi.storage.Durability.NONE;
import static dev.quoin.kv.spi.storage.Durability.SYNC;

import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/**
 * The registry of contenders: the Quoin engines found by {@link ServiceLoader}, raw RocksDB and
 * LMDB, and third-party stores.
 */
public final class Contenders {
  private static final Map<String, Integer> ENGINE_ORDER = Map.of("mmap", 0, "rocks", 1, "lmdb", 2);

  private Contenders() {}

  /** Returns all contenders by name, in display order. */
  public static Map<String, ContenderKind> all() {
    Map<String, ContenderKind> kinds = new LinkedHashMap<>();
    List<StorageEngineFactory> factories = new ArrayList<>();
    ServiceLoader.load(StorageEngineFactory.class).forEach(factories::add);
    factories.sort(Comparator.comparing(factory -> ENGINE_ORDER.getOrDefault(factory.name(), 9)));
    for (StorageEngineFactory factory : factories) {
      kinds.put(
          factory.name(),
          new ContenderKind(
              factory.name(),
              Role.ENGINE,
              true,
              Map.of(
                  NONE, "Durability.NONE",
                  BUFFERED, "Durability.BUFFERED",
                  SYNC, "Durability.SYNC, group commit"),
              factory.name().equals("lmdb")
                  ? "storage SPI; crash-safety=process-end unless SYNC, to match lmdb-raw"
                  : "storage SPI; default settings",
              setup -> new EngineContender(factory, setup, settings(factory, setup))));
    }
    others().forEach(kind -> kinds.put(kind.name(), kind));
    return kinds;
  }

  /**
   * Returns the settings for an engine. LMDB decides at open time whether commits are synced, so
   * syncing is turned off below SYNC. Otherwise it would do more work for BUFFERED than the other
   * stores.
   */
  private static Map<String, String> settings(
      StorageEngineFactory factory, ContenderKind.Setup setup) {
    return factory.name().equals("lmdb") && setup.durability() != SYNC
        ? Map.of("crash-safety", "process-end")
        : Map.of();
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
            "same as the rocks engine: one column family; 256 MiB block cache; 4 memtables of 64"
                + " MiB; 10-bit Bloom filter; 4 KiB blocks; LZ4; write-ahead log up to 256 MiB;"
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
