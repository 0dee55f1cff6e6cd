package dev.quoin.kv.bench.contender;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.List;

/** An engine that is called through the storage SPI, without {@code Kv}. */
final class DirectContender extends EngineContender {
  private final Table table;
  private final Durability durability;
  private final ThreadLocal<WriteBatch> batches;

  DirectContender(StorageEngine engine, ContenderKind.Setup setup) {
    super(engine);
    table = engine.table("bench");
    durability = setup.durability();
    batches = ThreadLocal.withInitial(engine::newBatch);
  }

  @Override
  public void put(Object key, Object value) {
    engine.put(table, (Bytes) key, (Bytes) value, durability);
  }

  @Override
  public void delete(Object key) {
    engine.delete(table, (Bytes) key, durability);
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    try (Cursor cursor = engine.scan(table, ScanRange.forward(new KeyRange((Bytes) from, null)))) {
      for (int i = 0; i < limit && cursor.next(); i++) {
        pass(cursor.key(), cursor.value(), sink);
      }
    }
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    Bytes value = engine.get(table, (Bytes) key);
    return value != null && pass(value, sink);
  }

  @Override
  public void batch(List<Object> keys, List<Object> values) {
    WriteBatch batch = batches.get();
    batch.clear();
    for (int i = 0; i < keys.size(); i++) {
      batch.put(table, (Bytes) keys.get(i), (Bytes) values.get(i));
    }
    engine.write(batch, durability);
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    try (Cursor cursor = engine.scan(table, new ScanRange(KeyRange.all(), reverse, false))) {
      while (cursor.next()) {
        pass(cursor.key(), cursor.value(), sink);
      }
    }
  }

  @Override
  public void settle() {
    engine.compact();
  }

  @Override
  public void close() {
    // The thread-local batches keep their native memory until this short-lived process exits.
    engine.close();
  }
}
