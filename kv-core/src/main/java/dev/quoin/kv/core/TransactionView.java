package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.StoredEntry;
import dev.quoin.kv.core.operation.WriteView;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's view of several keyspaces of an embedded store. All changes go into one batch.
 *
 * @param keyspaces the view of each keyspace, by number; not empty
 * @param index the view of the expiry index
 */
record TransactionView(Map<Integer, LockedView> keyspaces, IndexView index) implements WriteView {
  private WriteView of(int keyspace) {
    return keyspace == ExpiryIndex.KEYSPACE
        ? index
        : Objects.requireNonNull(keyspaces.get(keyspace));
  }

  @Override
  public ValueHeader stamp() {
    return of(ExpiryIndex.KEYSPACE).stamp();
  }

  @Override
  public @Nullable StoredEntry find(int keyspace, Bytes key) {
    return of(keyspace).find(keyspace, key);
  }

  @Override
  public boolean has(int keyspace, Bytes key) {
    return of(keyspace).has(keyspace, key);
  }

  @Override
  public boolean hasRoom(int count, long keysAndValues) {
    return true;
  }

  @Override
  public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
    of(keyspace).put(keyspace, key, value, header);
  }

  @Override
  public void remove(int keyspace, Bytes key) {
    of(keyspace).remove(keyspace, key);
  }

  @Override
  public Keys keys(int keyspace, KeyRange range) {
    return of(keyspace).keys(keyspace, range);
  }

  @Override
  public Result.Measured measure(int keyspace, KeyRange range) {
    return of(keyspace).measure(keyspace, range);
  }
}
