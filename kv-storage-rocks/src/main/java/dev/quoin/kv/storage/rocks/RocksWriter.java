package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Durability;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Performs writes. Callers must have validated the arguments and be inside a gate. */
final class RocksWriter {
  private final RocksDB db;
  private final boolean externalLog;
  private final WriteHealth health;
  private final RocksSync syncs;
  private final DiskSpaceGuard space;

  /** Shared by all writes. Never requests a sync; {@link RocksSync} syncs for many writers. */
  private final WriteOptions writeOptions;

  RocksWriter(
      RocksDatabase database,
      boolean externalLog,
      WriteHealth health,
      RocksSync syncs,
      DiskSpaceGuard space) {
    this.db = database.db();
    this.space = space;
    this.externalLog = externalLog;
    this.health = health;
    this.syncs = syncs;
    this.writeOptions = database.natives().own(new WriteOptions());
    // If a table is dropped during a batch, still write to the other tables, as if the drop had
    // happened just after the batch.
    writeOptions.setIgnoreMissingColumnFamilies(true).setDisableWAL(externalLog);
  }

  /** Writes a batch that adds {@code addedBytes} bytes; with 0, it is essential. */
  void write(WriteBatch writes, long addedBytes, boolean expiryChange, Durability durability) {
    WriteOptions mode = mode(durability);
    try {
      if (addedBytes > 0) {
        space.checkSpaceFor(addedBytes, expiryChange);
        db.write(mode, writes);
      } else {
        space.remove(() -> db.write(mode, writes));
      }
    } catch (RocksDBException e) {
      throw health.writeFailed("write a batch", e);
    }
    syncIfRequested(durability);
  }

  /** Writes {@code head} followed by {@code body} as one value of {@code length} bytes. */
  void put(RocksTable to, Bytes key, Bytes head, Bytes body, int length, Durability durability) {
    WriteOptions mode = mode(durability);
    if (to.isEssential()) {
      space.awaitSpaceToDelete();
    } else {
      space.checkSpaceFor(key.length() + length, false);
    }
    try {
      if (head.isEmpty()) {
        put(to, mode, key, UnsafeBytes.array(body), UnsafeBytes.offset(body), length);
      } else {
        byte[] joined = Scratch.acquireArray(length);
        head.copyTo(joined, 0);
        body.copyTo(joined, head.length());
        put(to, mode, key, joined, 0, length);
        Scratch.releaseArray(joined);
      }
    } catch (RocksDBException e) {
      throw health.writeFailed("write to table " + to.name(), e);
    }
    syncIfRequested(durability);
  }

  void delete(RocksTable from, Bytes key, Durability durability) {
    WriteOptions mode = mode(durability);
    byte[] array = UnsafeBytes.array(key);
    try {
      space.remove(
          () -> db.delete(from.handle, mode, array, UnsafeBytes.offset(key), key.length()));
    } catch (RocksDBException e) {
      throw health.writeFailed("delete from table " + from.name(), e);
    }
    syncIfRequested(durability);
  }

  private void put(
      RocksTable to, WriteOptions mode, Bytes key, byte[] value, int offset, int length)
      throws RocksDBException {
    byte[] array = UnsafeBytes.array(key);
    int at = UnsafeBytes.offset(key);
    db.put(to.handle, mode, array, at, key.length(), value, offset, length);
  }

  private void syncIfRequested(Durability durability) {
    syncs.syncLater();
    if (durability == Durability.SYNC) {
      syncs.sync();
    }
  }

  private WriteOptions mode(Durability durability) {
    health.check();
    if (externalLog && durability != Durability.NONE) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "durability " + durability + " is not supported when external-log is enabled; use NONE");
    }
    return writeOptions;
  }
}
