package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A cursor that reads a native iterator in chunks. Native code copies consecutive keys and values
 * into one heap array, and the returned entries are views of that array. An entry therefore costs
 * one copy and no separate array, and the gate is entered once per chunk. Chunks start small and
 * grow, so that a short scan does not read far ahead. The iterator stays on the last entry of a
 * chunk, because its next step may have to skip many deleted keys.
 *
 * <p>The thread that removes the cursor from its table's set frees the native objects: either in
 * {@link #close} inside the table's gate, or when closing the table after the gate has drained.
 */
final class RocksCursor implements Cursor {
  private static final int FIRST_CHUNK_BYTES = 4 << 10;
  private static final int MAX_CHUNK_BYTES = 64 << 10;
  private static final int CHUNK_ENTRIES = 512;
  private static final int EXPECTED_ENTRY_BYTES = 512;

  /** A chunk that takes longer than this has skipped many tombstones or waited for the disk. */
  private static final long SLOW_NANOS = 2_000_000;

  private final RocksTable table;
  private final @Nullable RocksSnapshot snapshot;
  private final boolean reverse;
  private final boolean keysOnly;
  private final NativeObjects natives = new NativeObjects();
  private final RocksIterator iterator;
  private volatile boolean closed;

  private int chunkBytes = FIRST_CHUNK_BYTES;
  private byte[] chunk = new byte[0];

  /** The key offset and value offset of each entry in the chunk, then the end of the last value. */
  private int[] offsets = new int[33];

  private int entries;
  private int current = -1;

  /** The number of further entries that the caller will probably read. */
  private long expected = Long.MAX_VALUE;

  /** Whether the iterator is on an entry that has been copied. */
  private boolean isCopied;

  private boolean exhausted;
  private boolean slow;

  /** The caller must be inside the table's gate and hold a reference to the snapshot, if any. */
  RocksCursor(RocksTable table, RocksDB db, ScanRange range, @Nullable RocksSnapshot snapshot) {
    this.table = table;
    this.snapshot = snapshot;
    this.reverse = range.reverse();
    this.keysOnly = range.keysOnly();
    // The options point to the slices, so create the slices first and close them last.
    Slice from = slice(range.keys().from());
    Slice to = slice(range.keys().to());
    ReadOptions options = natives.own(new ReadOptions());
    if (from != null) {
      options.setIterateLowerBound(from);
    }
    if (to != null) {
      options.setIterateUpperBound(to);
    }
    if (snapshot != null) {
      options.setSnapshot(snapshot.point());
    }
    iterator = natives.own(db.newIterator(table.handle, options));
    long start = table.engine.clock().nanos();
    if (reverse) {
      iterator.seekToLast();
    } else {
      iterator.seekToFirst();
    }
    slow = table.engine.clock().nanos() - start > SLOW_NANOS;
    table.register(this);
  }

  @Override
  public boolean next() {
    checkUsable();
    if (current + 1 < entries) {
      current++;
      return true;
    }
    current = -1;
    entries = 0;
    if (exhausted || !fill()) {
      return false;
    }
    current = 0;
    return true;
  }

  @Override
  public void expect(long count) {
    expected = Math.max(1, count);
    chunkBytes =
        (int) Math.min(chunkBytes, Math.min(expected, CHUNK_ENTRIES) * EXPECTED_ENTRY_BYTES);
  }

  @Override
  public Bytes key() {
    int index = currentIndex();
    return UnsafeBytes.wrap(chunk, offsets[index], offsets[index + 1] - offsets[index]);
  }

  @Override
  public Bytes value() {
    int index = currentIndex();
    return UnsafeBytes.wrap(chunk, offsets[index + 1], offsets[index + 2] - offsets[index + 1]);
  }

  @Override
  public synchronized void close() {
    closed = true;
    int ticket;
    try {
      ticket = table.enter();
    } catch (KvException e) {
      // The table or the engine is closing, which also frees this cursor.
      return;
    }
    try {
      if (table.unregister(this)) {
        free();
      }
    } finally {
      table.leave(ticket);
    }
  }

  /** Frees the native objects. Only the thread that unregistered the cursor may call this. */
  void free() {
    natives.close();
  }

  private boolean fill() {
    long start = table.engine.clock().nanos();
    boolean more = fillInGate();
    if (slow || table.engine.clock().nanos() - start > SLOW_NANOS) {
      slow = false;
      table.engine.onSlowScan(table);
    }
    return more;
  }

  private synchronized boolean fillInGate() {
    checkUsable();
    int ticket = table.enter();
    try {
      copyChunk();
      if (exhausted) {
        iterator.status();
        if (table.unregister(this)) {
          free();
        }
      }
    } catch (RocksDBException e) {
      entries = 0;
      throw table.engine.health().readFailed("scan table " + table.name(), e);
    } finally {
      table.leave(ticket);
    }
    return entries > 0;
  }

  /** Copies entries until the chunk is full, enlarging it if the first entry does not fit. */
  private void copyChunk() {
    chunk = new byte[chunkBytes];
    int used = 0;
    while (entries < Math.min(expected, CHUNK_ENTRIES) && used < chunk.length && moveToUncopied()) {
      int keyEnd = used + iterator.key(chunk, used, chunk.length - used);
      int end = keyEnd;
      if (!keysOnly) {
        int room = Math.max(0, chunk.length - keyEnd);
        end += iterator.value(chunk, Math.min(keyEnd, chunk.length), room);
      }
      if (end > chunk.length) {
        if (entries > 0) {
          break;
        }
        chunk = new byte[end];
        continue;
      }
      addEntry(used, keyEnd, end);
      used = end;
      isCopied = true;
    }
    // A caller that reads on is skipping entries, such as expired ones, and may skip many more.
    expected = entries < expected ? expected - entries : 8L * entries;
    chunkBytes = Math.min(chunkBytes * 2, MAX_CHUNK_BYTES);
  }

  private void addEntry(int key, int value, int end) {
    int at = 2 * entries;
    if (at + 2 >= offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[at] = key;
    offsets[at + 1] = value;
    offsets[at + 2] = end;
    entries++;
  }

  private boolean moveToUncopied() {
    if (isCopied && reverse) {
      iterator.prev();
    } else if (isCopied) {
      iterator.next();
    }
    isCopied = false;
    exhausted = !iterator.isValid();
    return !exhausted;
  }

  private int currentIndex() {
    checkUsable();
    if (current < 0) {
      throw new IllegalStateException(
          "the cursor has no current entry; call next() and check that it returns true");
    }
    return 2 * current;
  }

  private void checkUsable() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "cursor is closed");
    }
    table.checkUsable();
    if (snapshot != null) {
      snapshot.checkOpen();
    }
  }

  private @Nullable Slice slice(@Nullable Bytes bound) {
    return bound == null ? null : natives.own(new Slice(UnsafeBytes.exactArray(bound)));
  }
}
