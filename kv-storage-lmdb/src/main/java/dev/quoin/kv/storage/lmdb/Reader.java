package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * A read transaction and its key buffer and lookup cursor. Not thread-safe; use only inside the
 * gate.
 */
final class Reader {
  private static final int MAX_SCRATCH_BYTES = 4 << 10;

  /** A review reads the clock, which would slow down every get. */
  private static final int READS_PER_REVIEW = 256;

  private final Txn<NativeBytes> transaction;
  private final ReadAhead readAhead;

  // Large values have pages of their own, which need not lie near the leaves.
  private final Prefetcher leaves = new Prefetcher();
  private final Prefetcher values = new Prefetcher();
  private int reads;

  private final NativeBytes key = new NativeBytes(Limits.KEY_BYTES);

  /**
   * Kept for the table of the last absent key. LMDB lets a read-only cursor outlive its transaction
   * and its table, and it is renewed before each use, which also forgets an earlier map.
   */
  private @Nullable Cursor<NativeBytes> cursor;

  private @Nullable Dbi<NativeBytes> cursorTable;

  /** Whether the last key was absent, in which case the next one probably is too. */
  private boolean wasAbsent;

  /** Holds the value of a neighbour. */
  private byte[] scratch = new byte[0];

  /** Takes ownership of a newly started transaction. */
  Reader(Txn<NativeBytes> transaction, ReadAhead readAhead) {
    this.readAhead = readAhead;
    this.transaction = transaction;
  }

  Txn<NativeBytes> transaction() {
    return transaction;
  }

  void begin() {
    transaction.renew();
  }

  void end() {
    transaction.reset();
  }

  /** Reads a value. If there is none, passes the adjacent entries to {@code neighbours}. */
  @Nullable Bytes get(
      LmdbTable table, Bytes wanted, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
    willSearch();
    key.fill(wanted, wanted.length());
    // A plain lookup is quicker for a key that exists, but an absent one needs a second search.
    if (neighbours == null || !wasAbsent) {
      NativeBytes found = table.dbi().get(transaction, key);
      if (found != null || neighbours == null) {
        return found == null ? null : prefetched(found).copy();
      }
    }
    Cursor<NativeBytes> at = cursorOn(table.dbi());
    Bytes next = at.get(key, GetOp.MDB_SET_RANGE) ? at.key().copy() : null;
    wasAbsent = !wanted.equals(next);
    if (!wasAbsent) {
      return prefetched(at.val()).copy();
    }
    if (next != null) {
      neighbours.accept(next, borrow(at.val()));
    }
    if (next != null ? at.prev() : at.last()) {
      neighbours.accept(at.key().copy(), borrow(at.val()));
    }
    return null;
  }

  /** Call this before a search of a tree. */
  void willSearch() {
    if (reads++ % READS_PER_REVIEW == 0) {
      readAhead.review(transaction);
    }
  }

  /** Reads ahead from the key at which a cursor stands. */
  void passed(NativeBytes foundKey) {
    if (readAhead.isOff()) {
      leaves.willRead(foundKey.address(), foundKey.length());
    }
  }

  /** Returns a value of the map, after requesting its pages. */
  NativeBytes prefetched(NativeBytes value) {
    if (readAhead.isOff()) {
      values.willRead(value.address(), value.length());
    }
    return value;
  }

  /** Returns a copy that is valid until the next call. */
  private Bytes borrow(NativeBytes value) {
    if (value.length() > MAX_SCRATCH_BYTES) {
      return prefetched(value).copy();
    }
    if (value.length() > scratch.length) {
      scratch = new byte[value.length()];
    }
    value.copyTo(scratch, 0);
    return UnsafeBytes.wrap(scratch, 0, value.length());
  }

  private Cursor<NativeBytes> cursorOn(Dbi<NativeBytes> table) {
    if (cursor != null && table == cursorTable) {
      cursor.renew(transaction);
      return cursor;
    }
    closeCursor();
    Cursor<NativeBytes> opened = table.openCursor(transaction);
    cursor = opened;
    cursorTable = table;
    return opened;
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  /** Copies a range bound into the key buffer, truncating it to the maximum key size. */
  NativeBytes bound(Bytes bound) {
    return key.fill(bound, Math.min(bound.length(), Limits.KEY_BYTES));
  }

  void close() {
    closeCursor();
    transaction.close();
  }
}
