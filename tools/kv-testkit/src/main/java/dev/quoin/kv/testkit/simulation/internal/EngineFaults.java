package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.RangeTombstone;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the engines of one simulated node, and gives them the faults of engines that the simulation
 * cannot run: RocksDB's unreadable blocks, and LMDB's silent losses and large checkpoints.
 */
public final class EngineFaults implements StorageEngineFactory {
  /** Keys of one table that can be neither read nor listed, even after they are written again. */
  private record Block(String table, KeyRange keys, ErrorCode code) {
    void check(Table read, Bytes key) {
      if (read.name().equals(table) && keys.contains(key)) {
        throw KvException.notApplied(code, "a block of table " + table + " is unreadable");
      }
    }
  }

  private final StorageEngineFactory factory;

  /** The engines that the current process has open, by directory. */
  private final Map<Path, StorageEngine> open = new TreeMap<>();

  /** The bad block in each directory, which lasts across restarts. */
  private final Map<Path, Block> blocks = new HashMap<>();

  private boolean checkpointsFit = true;
  private long scannedRows;
  private final Set<Snapshot> snapshots = new HashSet<>();

  EngineFaults(StorageEngineFactory factory) {
    this.factory = factory;
  }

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
  public boolean recognizes(FileStore files, Path directory) {
    return factory.recognizes(files, directory);
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    StorageEngine engine = factory.open(directory, platform, listener, settings);
    open.put(directory, engine);
    return new Faulty(engine, directory);
  }

  /** An eventual replica salvages its engine, and then opens an empty one in the same place. */
  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    blocks.remove(directory);
    return factory.openDamaged(directory, platform, settings, findings);
  }

  void processEnded() {
    open.clear();
    snapshots.clear();
  }

  void diskReplaced() {
    blocks.clear();
  }

  /** Sets whether the disk has room for a checkpoint. */
  public void setCheckpointsFit(boolean now) {
    checkpointsFit = now;
  }

  /** Makes a range unreadable in all open engines. Reads of it then fail with {@code code}. */
  public void breakBlock(int keyspace, KeyRange keys, ErrorCode code) {
    open.keySet().forEach(at -> blocks.put(at, new Block(StoreLayout.table(keyspace), keys, code)));
  }

  /** Removes an entry from the open engines unnoticed, and returns whether any of them had it. */
  public boolean loseSilently(int keyspace, Bytes key) {
    boolean wasFound = false;
    for (StorageEngine engine : open.values()) {
      String name = StoreLayout.table(keyspace);
      if (engine.tableNames().contains(name) && engine.get(engine.table(name), key) != null) {
        engine.delete(engine.table(name), key, Durability.SYNC);
        wasFound = true;
      }
    }
    return wasFound;
  }

  /** Returns how many rows the cursors of all engines have returned. */
  long scannedRows() {
    return scannedRows;
  }

  /** Returns how many snapshots are open. Each would take one of LMDB's readers. */
  public int openSnapshots() {
    return snapshots.size();
  }

  /** Returns whether an open engine has a table for a keyspace. */
  public boolean hasTable(int keyspace) {
    return open.values().stream()
        .anyMatch(it -> it.tableNames().contains(StoreLayout.table(keyspace)));
  }

  /** Counts the range tombstones, and the tombstones of eventual keyspaces, in the open engines. */
  public long tombstones(List<Integer> keyspaces) {
    long count = 0;
    for (StorageEngine engine : open.values()) {
      count += tombstones(engine, RangeTombstone.KEYSPACE);
      for (int keyspace : keyspaces) {
        count += tombstones(engine, keyspace);
      }
    }
    return count;
  }

  private static long tombstones(StorageEngine engine, int keyspace) {
    String name = StoreLayout.table(keyspace);
    long count = 0;
    if (engine.tableNames().contains(name)) {
      try (Cursor cursor = engine.scan(engine.table(name), ScanRange.all())) {
        while (cursor.next()) {
          count += new Cell(keyspace, cursor.key(), cursor.value()).isDeletion() ? 1 : 0;
        }
      }
    }
    return count;
  }

  private final class Faulty extends ForwardingStorageEngine {
    private final Path directory;

    Faulty(StorageEngine engine, Path directory) {
      super(engine);
      this.directory = directory;
    }

    private StorageReader view(StorageReader reader) {
      return new ObservedReader(reader, blocks.get(directory));
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return view(delegate()).get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return view(delegate()).scan(table, range);
    }

    @Override
    public Snapshot snapshot() {
      Snapshot snapshot = super.snapshot();
      snapshots.add(snapshot);
      return new Snapshot() {
        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
          return view(snapshot).get(table, key);
        }

        @Override
        public Cursor scan(Table table, ScanRange range) {
          return view(snapshot).scan(table, range);
        }

        @Override
        public void close() {
          snapshots.remove(snapshot);
          snapshot.close();
        }
      };
    }

    @Override
    public void checkpoint(Path target) {
      if (!checkpointsFit) {
        throw KvException.notApplied(ErrorCode.NO_SPACE, "the disk has no room for a checkpoint");
      }
      super.checkpoint(target);
    }

    @Override
    public void close() {
      open.remove(directory, delegate());
      super.close();
    }
  }

  /** Counts the rows that are scanned, and fails the reads of a bad block. */
  private final class ObservedReader implements StorageReader {
    private final StorageReader reader;
    private final @Nullable Block block;

    ObservedReader(StorageReader reader, @Nullable Block block) {
      this.reader = reader;
      this.block = block;
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      if (block != null) {
        block.check(table, key);
      }
      return reader.get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      Cursor cursor = reader.scan(table, range);
      return new Cursor() {
        @Override
        public boolean next() {
          boolean isFound = cursor.next();
          scannedRows += isFound ? 1 : 0;
          if (isFound && block != null) {
            block.check(table, cursor.key());
          }
          return isFound;
        }

        @Override
        public Bytes key() {
          return cursor.key();
        }

        @Override
        public Bytes value() {
          return cursor.value();
        }

        @Override
        public void close() {
          cursor.close();
        }
      };
    }
  }
}
