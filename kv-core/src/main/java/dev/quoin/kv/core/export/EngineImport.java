package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes rows into an engine that is not otherwise in use. The caller syncs. Not thread-safe. */
public final class EngineImport {
  private static final long BATCH_BYTES = 1 << 20;

  /**
   * The minimum gap between restored and new versions. Clients may hold versions that the old store
   * issued after the restore point, and conditions on those must fail. A random amount of up to the
   * same size is added, so that two restores of one backup also differ.
   */
  private static final long SKIPPED_VERSIONS = 1L << 32;

  private final StorageEngine engine;
  private final long skipped;
  private final Map<Integer, Table> tables = new HashMap<>();
  private final List<Row> pending = new ArrayList<>();
  private long pendingBytes;
  private long lastIndex;

  public EngineImport(StorageEngine engine, RandomSource random) {
    this.skipped = SKIPPED_VERSIONS + Math.floorMod(random.nextLong(), SKIPPED_VERSIONS);
    this.engine = engine;
  }

  /** Buffers a row, which is written no later than the next {@link #flush}. */
  public void add(Row row) {
    pending.add(row);
    pendingBytes += row.bytes();
    if (pendingBytes >= BATCH_BYTES) {
      flush();
    }
  }

  public void flush() {
    if (pending.isEmpty()) {
      return;
    }
    try (WriteBatch batch = engine.newBatch()) {
      pending.forEach(row -> write(row, batch));
      engine.write(batch, StoreLayout.unlogged(engine));
    }
    pending.clear();
    pendingBytes = 0;
  }

  private void write(Row row, WriteBatch batch) {
    Table table = table(row.keyspace());
    Bytes stored = row.stored();
    if (stored == null) {
      batch.delete(table, row.key());
      return;
    }
    ValueHeader header = ValueHeader.decode(table.name(), row.key(), stored);
    lastIndex = Math.max(lastIndex, header.index());
    batch.put(table, row.key(), stored);
    if (header.expiresAtMillis() != ValueHeader.NEVER) {
      long written = HybridLogicalClock.millis(header.timestamp());
      Bytes record = ExpiryIndex.key(row.keyspace(), row.key(), header.expiresAtMillis(), written);
      Bytes value = ExpiryIndex.value(row.key());
      Bytes head = header.expiringAt(ValueHeader.NEVER).encode(record, value);
      batch.put(table(ExpiryIndex.KEYSPACE), record, head, value);
    }
  }

  private Table table(int keyspace) {
    return tables.computeIfAbsent(keyspace, number -> engine.table(StoreLayout.table(number)));
  }

  /** Returns the highest version index that was written. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Returns the index above which the versions of new writes must start. */
  public long nextIndex() {
    return lastIndex + skipped;
  }
}
