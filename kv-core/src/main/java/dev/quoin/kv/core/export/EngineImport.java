package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes rows into an engine that is not otherwise in use. The caller syncs. Not thread-safe. */
public final class EngineImport {
  private static final long BATCH_BYTES = 1 << 20;

  /** An engine may reserve memory for every key of a batch before it accepts the batch. */
  private static final int BATCH_ROWS = 1024;

  private final StorageEngine engine;
  private final long skipped;
  private final long floorIndex;
  private final Map<Integer, Table> tables = new HashMap<>();
  private final Set<Integer> keyspacesWithExpiries = new HashSet<>();

  /** The numbers of the keyspaces that have a key of over 480 bytes, and the longest of each. */
  private final Map<Integer, Integer> longKeyBytes = new HashMap<>();

  /** One row per key, so that the engine holds the entry that each row replaces. */
  private final Map<ExpiryIndex.Place, Row> pending = new LinkedHashMap<>();

  private long pendingBytes;
  private long lastIndex;

  public EngineImport(StorageEngine engine, VersionFloor floor, RandomSource random) {
    this.skipped = floor.gap(random);
    this.floorIndex = floor.index();
    this.engine = engine;
  }

  /** Buffers a row, which is written no later than the next {@link #flush}. */
  public void add(Row row) {
    pending.put(new ExpiryIndex.Place(row.keyspace(), row.key()), row);
    pendingBytes += row.bytes();
    if (row.key().length() > EngineLimits.GUARANTEED_KEY_BYTES) {
      longKeyBytes.merge(row.keyspace(), row.key().length(), Math::max);
    }
    if (pendingBytes >= BATCH_BYTES || pending.size() >= BATCH_ROWS) {
      flush();
    }
  }

  public void flush() {
    if (pending.isEmpty()) {
      return;
    }
    try (WriteBatch batch = engine.newBatch()) {
      batch.markAsRestored();
      pending.values().forEach(row -> write(row, batch));
      engine.write(batch, StoreLayout.unlogged(engine));
    }
    pending.clear();
    pendingBytes = 0;
  }

  private void write(Row row, WriteBatch batch) {
    Table table = table(row.keyspace());
    if (keyspacesWithExpiries.contains(row.keyspace())) {
      deleteReplacedExpiry(table, row, batch);
    }
    Bytes stored = row.stored();
    if (stored == null) {
      batch.delete(table, row.key());
      return;
    }
    ValueHeader header = ValueHeader.decode(table.name(), row.key(), stored);
    lastIndex = Math.max(lastIndex, header.index());
    batch.put(table, row.key(), stored);
    if (header.expiresAtMillis() != ValueHeader.NEVER) {
      keyspacesWithExpiries.add(row.keyspace());
      Bytes record = expiryRecord(row, header);
      Bytes value = ExpiryIndex.value(row.key());
      Bytes head = header.expiringAt(ValueHeader.NEVER).encode(record, value);
      batch.put(table(ExpiryIndex.KEYSPACE), record, head, value);
    }
  }

  /** Nothing else removes stale expiry records during an import, so they would accumulate. */
  private void deleteReplacedExpiry(Table table, Row row, WriteBatch batch) {
    Bytes replaced = engine.get(table, row.key());
    if (replaced != null && ValueHeader.expiresAtMillis(replaced) != ValueHeader.NEVER) {
      ValueHeader header = ValueHeader.decode(table.name(), row.key(), replaced);
      batch.delete(table(ExpiryIndex.KEYSPACE), expiryRecord(row, header));
    }
  }

  private static Bytes expiryRecord(Row row, ValueHeader header) {
    long written = HybridLogicalClock.millis(header.timestamp());
    return ExpiryIndex.key(row.keyspace(), row.key(), header.expiresAtMillis(), written);
  }

  private Table table(int keyspace) {
    return tables.computeIfAbsent(keyspace, number -> engine.table(StoreLayout.table(number)));
  }

  /**
   * Returns the keyspaces, with the highest key limit for those that have received a key above
   * their own, which could be neither read nor deleted. Salvage may have lost a limit, and a node
   * that has missed a raise reports the old one to a backup.
   */
  public List<KeyspaceDefinition> fitted(Collection<KeyspaceDefinition> keyspaces) {
    return keyspaces.stream().map(this::fitted).toList();
  }

  private KeyspaceDefinition fitted(KeyspaceDefinition keyspace) {
    KeyspaceRoute route = keyspace.route();
    return longKeyBytes.getOrDefault(route.number(), 0) <= route.keyLimitBytes()
        ? keyspace
        : new KeyspaceDefinition(
            route.raisedTo(SizeLimits.MAX.keyBytes(), 0),
            keyspace.quotaBytes(),
            keyspace.capacity());
  }

  /** Returns the highest version index that was written. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Returns the index above which the versions of new writes must start. */
  public long nextIndex() {
    return Math.max(lastIndex, floorIndex) + skipped;
  }
}
