package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDBException;

/**
 * A write batch that adds each write to a native batch immediately. Keys and values pass through a
 * pooled direct buffer that native code reads in place, which avoids garbage on the heap.
 *
 * <p>Methods are synchronized, so that accidental use by two threads can produce a wrong batch but
 * not a native crash. Native memory is accessed only inside a gate.
 */
final class RocksWriteBatch implements WriteBatch, OpenResources.Releasable {
  /** RocksDB's overhead per write: the type, the column family and two lengths. */
  private static final int OVERHEAD_BYTES = 8;

  private final RocksEngine engine;
  private final OpenResources openResources;
  private final NativeObjects natives = new NativeObjects();
  private final org.rocksdb.WriteBatch writes;

  /** The distinct tables that this batch writes to. */
  private final List<RocksTable> tables = new ArrayList<>(4);

  /** The sampled size of the entries that this batch deletes, for each table with a delete. */
  private final Map<RocksTable, Long> deletedBytes = new HashMap<>();

  private int count;

  /** Key and value bytes of all puts, except puts to essential tables. */
  private long addedBytes;

  private long payload;
  private boolean expiryChange;
  private boolean closed;

  /** The caller must be inside the engine's gate. */
  RocksWriteBatch(RocksEngine engine, OpenResources openResources) {
    this.engine = engine;
    this.openResources = openResources;
    this.writes = natives.own(new org.rocksdb.WriteBatch());
  }

  @Override
  public synchronized void put(Table table, Bytes key, Bytes head, Bytes body) {
    checkOpen();
    RocksTable target = engine.checkOwned(table);
    RocksEngine.LIMITS.checkKey(key);
    long length = RocksEngine.LIMITS.checkValue(head, body);
    RocksEngine.LIMITS.checkBatch(payload + key.length() + length);
    int ticket = target.enter();
    try {
      if (key.length() + length > Scratch.BYTES || !putThroughScratch(target, key, head, body)) {
        writes.put(
            target.handle,
            UnsafeBytes.exactArray(key),
            UnsafeBytes.exactArray(head.isEmpty() ? body : head.concat(body)));
      }
    } catch (RocksDBException e) {
      throw RocksErrors.notApplied("cannot add a put for " + target + " to the batch", e);
    } finally {
      target.leave(ticket);
    }
    added(target, key.length() + length);
    addedBytes += target.isEssential() ? 0 : key.length() + length;
  }

  @Override
  public synchronized void delete(Table table, Bytes key) {
    checkOpen();
    RocksTable target = engine.checkOwned(table);
    RocksEngine.LIMITS.checkKey(key);
    RocksEngine.LIMITS.checkBatch(payload + key.length());
    int ticket = target.enter();
    try {
      writes.delete(target.handle, UnsafeBytes.exactArray(key));
      deletedBytes.merge(target, target.deletes.sample(key), Long::sum);
    } catch (RocksDBException e) {
      throw RocksErrors.notApplied("cannot add a delete for " + target + " to the batch", e);
    } finally {
      target.leave(ticket);
    }
    added(target, key.length());
  }

  @Override
  public synchronized void markAsExpiryChange() {
    checkOpen();
    expiryChange = true;
  }

  @Override
  public synchronized int count() {
    checkOpen();
    return count;
  }

  @Override
  public synchronized long bytes() {
    checkOpen();
    return payload + (long) count * OVERHEAD_BYTES;
  }

  @Override
  public synchronized void clear() {
    checkOpen();
    engine.runInGate(writes::clear);
    tables.clear();
    count = 0;
    payload = 0;
    addedBytes = 0;
    deletedBytes.clear();
    expiryChange = false;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      openResources.release(this);
    }
  }

  synchronized void applyTo(RocksEngine target, Durability durability) {
    checkOpen();
    if (target != engine) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "batch was created by " + engine + " and cannot be written to " + target);
    }
    for (RocksTable table : tables) {
      table.checkUsable();
    }
    target.apply(writes, addedBytes, expiryChange, durability);
    if (!deletedBytes.isEmpty()) {
      deletedBytes.forEach((table, bytes) -> table.deletes.add(bytes));
      target.reclaimer().checkSoon();
    }
  }

  @Override
  public void release() {
    free();
  }

  @Override
  public void free() {
    natives.close();
  }

  /** Adds a put, or returns false if no direct buffer is available. */
  private boolean putThroughScratch(RocksTable target, Bytes key, Bytes head, Bytes body)
      throws RocksDBException {
    Scratch.Direct scratch = Scratch.acquireDirect();
    if (scratch == null) {
      return false;
    }
    ByteBuffer buffer = scratch.key;
    ByteBuffer value = scratch.value;
    buffer.clear();
    append(buffer, key);
    append(buffer, head);
    append(buffer, body);
    int end = buffer.position();
    buffer.limit(key.length()).position(0);
    value.limit(end).position(key.length());
    try {
      writes.put(target.handle, buffer, value);
    } finally {
      Scratch.releaseDirect(scratch);
    }
    return true;
  }

  private static void append(ByteBuffer buffer, Bytes bytes) {
    buffer.put(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  private void added(RocksTable target, long bytes) {
    count++;
    payload += bytes;
    if (!tables.contains(target)) {
      tables.add(target);
    }
  }

  private void checkOpen() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "batch is closed");
    }
  }
}
