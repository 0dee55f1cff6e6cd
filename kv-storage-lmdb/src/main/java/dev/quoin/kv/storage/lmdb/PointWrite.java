package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A put or delete of a single key.
 *
 * @param body the rest of the value after {@code head}, or null to delete the key
 */
record PointWrite(LmdbTable table, Bytes key, Bytes head, @Nullable Bytes body)
    implements WriteRequest.Change {
  @Override
  public void check() {
    table.checkNotDropped();
  }

  @Override
  public void apply(Transaction transaction) {
    if (body == null) {
      transaction.delete(table, key);
    } else {
      transaction.put(table, key, head, body);
    }
  }

  @Override
  public boolean addsData() {
    return body != null && !table.isEssential();
  }
}
