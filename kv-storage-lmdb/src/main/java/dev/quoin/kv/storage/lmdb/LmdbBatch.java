package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write batch that keeps its writes on the heap, uncopied, until it is written. */
final class LmdbBatch implements WriteBatch, WriteRequest.Change {
  /** LMDB's overhead per entry: the node header and its slot in the page. */
  private static final int NODE_BYTES = 10;

  private record Write(LmdbTable table, Bytes key, Bytes head, @Nullable Bytes body) {}

  private final Tables tables;
  private final List<Write> writes = new ArrayList<>();
  private long payload;
  private boolean addsData;
  private boolean expiryChange;
  private boolean closed;

  LmdbBatch(Tables tables) {
    this.tables = tables;
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body) {
    Limits.ALL.checkValue(head, body);
    add(table, key, head, body, (long) head.length() + body.length());
  }

  @Override
  public void delete(Table table, Bytes key) {
    add(table, key, Bytes.EMPTY, null, 0);
  }

  private void add(Table table, Bytes key, Bytes head, @Nullable Bytes body, long valueBytes) {
    checkOpen();
    LmdbTable known = tables.of(table);
    Limits.ALL.checkKey(key);
    long sum = payload + key.length() + valueBytes;
    Limits.ALL.checkBatch(sum);
    writes.add(new Write(known, key, head, body));
    payload = sum;
    addsData |= body != null && !known.isEssential();
  }

  @Override
  public void markAsExpiryChange() {
    checkOpen();
    expiryChange = true;
  }

  @Override
  public boolean isExpiryChange() {
    return expiryChange;
  }

  @Override
  public int count() {
    checkOpen();
    return writes.size();
  }

  @Override
  public long bytes() {
    checkOpen();
    return payload + (long) writes.size() * NODE_BYTES;
  }

  @Override
  public void clear() {
    checkOpen();
    writes.clear();
    payload = 0;
    addsData = false;
    expiryChange = false;
  }

  @Override
  public void close() {
    closed = true;
    writes.clear();
  }

  boolean belongsTo(Tables other) {
    return tables == other;
  }

  @Override
  public void check() {
    for (Write write : writes) {
      write.table.checkNotDropped();
    }
  }

  @Override
  public void apply(Transaction transaction) {
    for (Write write : writes) {
      if (write.body == null) {
        transaction.delete(write.table, write.key);
      } else {
        transaction.put(write.table, write.key, write.head, write.body);
      }
    }
  }

  @Override
  public boolean addsData() {
    return addsData;
  }

  private void checkOpen() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "batch is closed");
    }
  }
}
