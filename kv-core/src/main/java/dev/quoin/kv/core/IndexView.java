package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WriteView;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation's view of an embedded store's expiry index. Changes go into a batch and are not
 * visible through this view. The caller must hold the locks of the leases involved.
 */
final class IndexView implements WriteView {
  private final StorageEngine engine;
  private final Expiries expiries;
  private final WriteBatch batch;
  private final Supplier<ValueHeader> stamps;
  private int added;
  private long earliestMillis = Long.MAX_VALUE;

  /** {@code stamps} supplies the headers of written records. */
  IndexView(EmbeddedStore store, WriteBatch batch, Supplier<ValueHeader> stamps) {
    this.engine = store.engine;
    this.expiries = store.expiries;
    this.batch = batch;
    this.stamps = stamps;
  }

  /** Reports the added records to the sweeps. Call it after the engine write. Never throws. */
  void end() {
    if (added > 0) {
      expiries.added(added, earliestMillis);
    }
  }

  @Override
  public ValueHeader stamp() {
    return stamps.get();
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    Bytes stored = engine.get(expiries.index(), key);
    return stored == null ? null : StoredEntry.decode(expiries.index().name(), key, stored);
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    batch.put(expiries.index(), key, header.encode(key, value), value);
    added++;
    if (ExpiryIndex.isTimed(key)) {
      earliestMillis = Math.min(earliestMillis, ExpiryIndex.notBefore(key));
    }
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    batch.delete(expiries.index(), key);
  }

  @Override
  public Keys keys(int keyspace, KeyRange range) {
    Cursor cursor = engine.scan(expiries.index(), ScanRange.forward(range).withoutValues());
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
      public int valueBytes() {
        return 0;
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
