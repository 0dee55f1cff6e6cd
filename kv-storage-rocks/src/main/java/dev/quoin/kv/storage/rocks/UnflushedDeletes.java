package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Estimates how many bytes the deletes in one table's memtables remove. Their number says little,
 * because a table may mix large values with small, short-lived ones. Thread-safe.
 */
final class UnflushedDeletes {
  /** The number of deletes after each estimate whose entries are all looked up. */
  private static final int EXACT_DELETES = 256;

  /** Of the further deletes, one in this many is looked up. */
  private static final int SAMPLE_PERIOD = 32;

  private static final byte[] NO_VALUE = new byte[0];

  private final RocksDB db;
  private final ColumnFamilyHandle table;
  private final AtomicLong bytes = new AtomicLong();

  /** Unsynchronized, because a lost update only adds a lookup. */
  private int exactLeft = EXACT_DELETES;

  UnflushedDeletes(RocksDB db, ColumnFamilyHandle table) {
    this.db = db;
    this.table = table;
  }

  /**
   * Returns the bytes to {@link #add} for a key that is about to be deleted. The caller must be
   * inside the table's gate.
   */
  long sample(Bytes key) {
    if (exactLeft > 0) {
      exactLeft--;
      return storedBytes(key);
    }
    boolean isSampled = ((key.hashCode() * 0x9E37_79B9) >>> 16) % SAMPLE_PERIOD == 0;
    return isSampled ? SAMPLE_PERIOD * storedBytes(key) : 0;
  }

  /** Counts deletes once they are written, so that an earlier flush cannot clear their count. */
  void add(long sampledBytes) {
    if (sampledBytes > 0) {
      bytes.addAndGet(sampledBytes);
    }
  }

  private long storedBytes(Bytes key) {
    try {
      int length =
          db.get(
              table, UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length(), NO_VALUE, 0, 0);
      return length == RocksDB.NOT_FOUND ? 0 : (long) key.length() + length;
    } catch (RocksDBException e) {
      return 0; // A damaged entry must remain deletable. Reading it reports the damage.
    }
  }

  /** Returns the estimate. The caller must be inside the table's gate. */
  long estimate() throws RocksDBException {
    exactLeft = EXACT_DELETES;
    if (db.getLongProperty(table, "rocksdb.num-deletes-active-mem-table") == 0
        && db.getLongProperty(table, "rocksdb.num-deletes-imm-mem-tables") == 0) {
      clear();
    }
    return bytes.get();
  }

  /** Starts over, because the memtables are being flushed. */
  void clear() {
    bytes.set(0);
  }
}
