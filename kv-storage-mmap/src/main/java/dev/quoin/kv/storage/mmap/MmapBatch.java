package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.MmapTable;
import dev.quoin.kv.storage.mmap.index.TableCatalog;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import java.util.ArrayDeque;

/**
 * A write batch that encodes each record as it is added. Once it is large, it only collects the
 * records, so that the buffer grows once: doubling it would briefly need three times their size.
 */
final class MmapBatch implements WriteBatch {
  private static final int LARGE_BYTES = 1 << 20;

  private record Write(MmapTable table, Bytes key, Bytes head, Bytes body, boolean tombstone) {}

  private final TableCatalog tables;
  private final RecordBuffers buffers;
  private final RecordBuffer records;
  private final ArrayDeque<Write> collected = new ArrayDeque<>(0);
  private int collectedBytes;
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
    if (collected.isEmpty() && records.length() + more < LARGE_BYTES) {
      records.add(table, key, head, body, tombstone);
    } else {
      Write write = new Write(table, key, head, body, tombstone);
      records.checkRoom((long) collectedBytes + size(write));
      collected.add(write);
      collectedBytes += size(write);
    }
    payload += more;
  }

  private static int size(Write write) {
    int valueLength = write.head.length() + write.body.length();
    return RecordFormat.size(RecordFormat.shape(write.table.id, write.key.length(), valueLength));
  }

  private void encodeCollected() {
    for (Write next = collected.peek(); next != null; next = collected.peek()) {
      records.reserve(collectedBytes);
      records.add(next.table, next.key, next.head, next.body, next.tombstone);
      collectedBytes -= size(collected.remove());
    }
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
    encodeCollected();
    return records;
  }

  boolean isOf(TableCatalog engine) {
    return tables == engine;
  }

  @Override
  public int count() {
    checkOpen();
    return records.count() + collected.size();
  }

  @Override
  public long bytes() {
    checkOpen();
    return (long) records.length() + collectedBytes;
  }

  @Override
  public void clear() {
    checkOpen();
    records.clear();
    collected.clear();
    collectedBytes = 0;
    payload = 0;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      collected.clear();
      buffers.release(records);
    }
  }

  private void checkOpen() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "batch is closed");
    }
  }
}
