package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation's view of an embedded store's expiry index. Changes go into a batch and are not
 * visible through this view. The caller must hold the locks of the leases involved.
 *
 * @param table returns the index, and creates it on first use
 * @param stamps supplies the headers of written records
 */
record IndexView(
    StorageEngine engine, Supplier<Table> table, WriteBatch batch, Supplier<ValueHeader> stamps)
    implements WriteView {
  @Override
  public ValueHeader stamp() {
    return stamps.get();
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    Bytes stored = engine.get(table.get(), key);
    return stored == null ? null : StoredEntry.decode(table.get().name(), key, stored);
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    batch.put(table.get(), key, header.encode(key, value), value);
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    batch.delete(table.get(), key);
  }

  @Override
  public Keys keys(int keyspace, KeyRange range) {
    Cursor cursor = engine.scan(table.get(), ScanRange.forward(range).withoutValues());
    return new Keys() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public Bytes key() {
        return cursor.key();
      }

      @Override
      public boolean isExpired() {
        return false;
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public Result.Measured measure(int keyspace, KeyRange range) {
    throw new IllegalStateException("a range check cannot refer to the expiry index");
  }
}
