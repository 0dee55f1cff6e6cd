package dev.quoin.kv.storage.lmdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.GetOp;
import org.lmdbjava.SeekOp;

/**
 * A cursor that copies entries to the heap in chunks. It takes the gate and the view's lock once
 * per chunk, and the native cursor keeps its position between chunks. Chunks start small, so that
 * short scans are cheap, and grow fourfold up to {@link #MAX_ENTRIES} or {@link #MAX_BYTES}. They
 * end where the caller expects to stop, and start small again if it continues.
 */
final class LmdbCursor implements Cursor {
  /** Many callers want only the first entry. */
  private static final int FIRST_ENTRIES = 1;

  private static final int MAX_ENTRIES = 1024;
  private static final int MAX_BYTES = 256 << 10;

  private final View view;
  private final LmdbTable table;
  private final ScanRange range;

  /** Whether closing this cursor also closes the view. */
  private final boolean ownsView;

  /** The current chunk; each element holds a key followed by its value. */
  private byte[][] entries = new byte[FIRST_ENTRIES][];

  private int[] keyLengths = new int[FIRST_ENTRIES];
  private int limit = FIRST_ENTRIES;

  /** The entries that the caller expects beyond the current chunk, or 0 if that is unknown. */
  private long expected;

  private int count;
  private int at = -1;
  private boolean atEnd;
  private volatile boolean closed;

  @GuardedBy("view.lock")
  private org.lmdbjava.@Nullable Cursor<NativeBytes> cursor;

  @GuardedBy("view.lock")
  private int mapGeneration;

  @GuardedBy("view.lock")
  private @Nullable Bytes last;

  LmdbCursor(View view, LmdbTable table, ScanRange range, boolean ownsView) {
    this.view = view;
    this.table = table;
    this.range = range;
    this.ownsView = ownsView;
    this.atEnd = range.keys().isEmpty();
  }

  @Override
  public boolean next() {
    checkOpen();
    if (at + 1 >= count) {
      if (atEnd) {
        at = count;
        return false;
      }
      fill();
      at = -1;
    }
    at++;
    return at < count;
  }

  @Override
  public void expect(long more) {
    expected = Math.max(0, more - Math.max(0, count - at - 1));
    // A caller with a high limit may well stop earlier, for example when its page is full.
    if (expected > 0 && expected <= MAX_ENTRIES) {
      limit = (int) expected;
    }
  }

  @Override
  public Bytes key() {
    byte[] entry = current();
    return UnsafeBytes.wrap(entry, 0, keyLengths[at]);
  }

  @Override
  public Bytes value() {
    byte[] entry = current();
    int from = keyLengths[at];
    return from == entry.length ? Bytes.EMPTY : UnsafeBytes.wrap(entry, from, entry.length - from);
  }

  private byte[] current() {
    if (at < 0 || at >= count) {
      throw new IllegalStateException(
          "the cursor has no current entry; call next() and check that it returns true");
    }
    return entries[at];
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (ownsView) {
      view.close();
      return;
    }
    int ticket;
    try {
      ticket = view.environment().enter();
    } catch (KvException e) {
      return; // Closing the engine also closed this cursor.
    }
    try {
      view.lock.lock();
      try {
        closeNative();
        view.remove(this);
      } finally {
        view.lock.unlock();
      }
    } finally {
      view.environment().leave(ticket);
    }
  }

  /** Closes the native cursor. Requires the gate to be entered or drained. */
  @GuardedBy("view.lock")
  void closeNative() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  private void checkOpen() {
    view.checkOpen();
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "cursor is closed");
    }
  }

  private void fill() {
    int ticket = view.environment().enter();
    try {
      view.lock.lock();
      try {
        checkOpen();
        table.checkNotDropped();
        count = 0;
        if (table.isVisibleTo(view.transaction())) {
          fillFromLmdb();
        } else {
          atEnd = true;
        }
      } catch (RuntimeException e) {
        throw LmdbErrors.read("scan table " + table.name(), e);
      } catch (Error e) {
        // Discard the partial chunk, so that the next call resumes after the last complete one.
        count = 0;
        closeNative();
        throw e;
      } finally {
        view.lock.unlock();
      }
    } finally {
      view.environment().leave(ticket);
    }
  }

  @GuardedBy("view.lock")
  private void fillFromLmdb() {
    if (entries.length < limit) {
      keyLengths = new int[limit];
      entries = new byte[limit][];
    }
    Reader reader = view.reader();
    reader.willSearch();
    boolean found = position();
    int bytes = 0;
    org.lmdbjava.Cursor<NativeBytes> open = Objects.requireNonNull(cursor);
    SeekOp step = range.reverse() ? SeekOp.MDB_PREV : SeekOp.MDB_NEXT;
    while (found) {
      NativeBytes foundKey = open.key();
      NativeBytes foundValue = open.val();
      int keyLength = foundKey.length();
      byte[] entry = new byte[keyLength + (range.keysOnly() ? 0 : foundValue.length())];
      foundKey.copyTo(entry, 0);
      Bytes key = UnsafeBytes.wrap(entry, 0, keyLength);
      if (isPastEnd(key)) {
        found = false;
        break;
      }
      reader.passed(foundKey);
      if (!range.keysOnly()) {
        reader.prefetched(foundValue).copyTo(entry, keyLength);
      }
      entries[count] = entry;
      keyLengths[count] = keyLength;
      count++;
      bytes += entry.length;
      if (count == limit || bytes >= MAX_BYTES) {
        break;
      }
      found = open.seek(step);
    }
    if (count > 0) {
      last = UnsafeBytes.wrap(entries[count - 1], 0, keyLengths[count - 1]);
    }
    advanceLimit();
    if (!found) {
      atEnd = true;
      closeNative();
    }
  }

  private void advanceLimit() {
    limit = Math.min(limit * 4, MAX_ENTRIES);
    if (expected > 0) {
      expected = Math.max(0, expected - count);
      limit = (int) Math.max(FIRST_ENTRIES, Math.min(limit, expected));
    }
  }

  /** Moves the native cursor to the next chunk's first entry; returns false if there is none. */
  @GuardedBy("view.lock")
  private boolean position() {
    if (cursor != null && mapGeneration == view.environment().mapGrowths()) {
      return cursor.seek(range.reverse() ? SeekOp.MDB_PREV : SeekOp.MDB_NEXT);
    }
    closeNative();
    org.lmdbjava.Cursor<NativeBytes> fresh = table.dbi().openCursor(view.reader().transaction());
    cursor = fresh;
    mapGeneration = view.environment().mapGrowths();
    return range.reverse() ? seekBackward(fresh) : seekForward(fresh);
  }

  @GuardedBy("view.lock")
  private boolean seekForward(org.lmdbjava.Cursor<NativeBytes> fresh) {
    Bytes from = last == null ? range.keys().from() : last;
    if (from == null || from.isEmpty()) {
      return fresh.first();
    }
    boolean found = fresh.get(view.reader().bound(from), GetOp.MDB_SET_RANGE);
    // The seek used the bound truncated to the maximum key size. Skip keys that precede the full
    // bound, and the key that was already returned.
    while (found && isBefore(fresh.key().copy(), from)) {
      found = fresh.next();
    }
    return found;
  }

  @GuardedBy("view.lock")
  private boolean isBefore(Bytes key, Bytes from) {
    int order = key.compareTo(from);
    return order < 0 || (order == 0 && from.equals(last));
  }

  @GuardedBy("view.lock")
  private boolean seekBackward(org.lmdbjava.Cursor<NativeBytes> fresh) {
    Bytes to = last == null ? range.keys().to() : last;
    if (to == null || !fresh.get(view.reader().bound(to), GetOp.MDB_SET_RANGE)) {
      return fresh.last();
    }
    return fresh.key().copy().compareTo(to) < 0 || fresh.prev();
  }

  private boolean isPastEnd(Bytes key) {
    Bytes end = range.reverse() ? range.keys().from() : range.keys().to();
    if (end == null) {
      return false;
    }
    int order = key.compareTo(end);
    return range.reverse() ? order < 0 : order >= 0;
  }
}
