package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TableCatalog;

/** A write batch that encodes each record as it is added. */
final class MmapBatch implements WriteBatch {
  private final TableCatalog tables;
  private final RecordBuffers buffers;
  private final RecordBuffer records;
  private long payload;
  private boolean closed;

  MmapBatch(TableCatalog tables, RecordBuffers buffers) {
    this.tables = tables;
    this.buffers = buffers;
    this.records = buffers.take();
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body) {
    checkOpen();
    MmapTable own = tables.checked(table);
    Limits.ALL.checkKey(key);
    Limits.ALL.checkValue(head, body);
    add(own, key, head, body, false);
  }

  @Override
  public void delete(Table table, Bytes key) {
    checkOpen();
    MmapTable own = tables.checked(table);
    Limits.ALL.checkKey(key);
    add(own, key, Bytes.EMPTY, Bytes.EMPTY, true);
  }

  private void add(MmapTable table, Bytes key, Bytes head, Bytes body, boolean tombstone) {
    long more = (long) key.length() + head.length() + body.length();
    Limits.ALL.checkBatch(payload + more);
    records.add(table, key, head, body, tombstone);
    payload += more;
  }

  @Override
  public void markAsRestored() {
    checkOpen();
    records.markAsRestored();
  }

  @Override
  public void markAsExpiryChange() {
    checkOpen();
    records.markAsExpiryChange();
  }

  RecordBuffer records() {
    checkOpen();
    return records;
  }

  boolean isOf(TableCatalog engine) {
    return tables == engine;
  }

  @Override
  public int count() {
    checkOpen();
    return records.count();
  }

  @Override
  public long bytes() {
    checkOpen();
    return records.length();
  }

  @Override
  public void clear() {
    checkOpen();
    records.clear();
    payload = 0;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      buffers.release(records);
    }
  }

  private void checkOpen() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "batch is closed");
    }
  }
}
