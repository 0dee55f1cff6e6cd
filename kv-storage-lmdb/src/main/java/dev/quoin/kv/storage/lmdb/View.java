package dev.quoin.kv.storage.lmdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of the store, pinned by a dedicated read transaction. It backs either a
 * snapshot and that snapshot's cursors, or a single cursor opened directly on the engine.
 *
 * <p>Thread-safe. LMDB allows only one thread at a time to use a transaction, which the lock
 * enforces. A thread that needs both must enter the gate before it takes the lock.
 */
final class View {
  private final Views views;
  private final Reader reader;
  private final long transaction;
  private final long openedNanos;
  final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<LmdbCursor> cursors = new HashSet<>();

  private volatile boolean closed;
  private boolean reported;

  View(Views views, Reader reader, long openedNanos) {
    this.views = views;
    this.reader = reader;
    this.transaction = reader.transaction().id();
    this.openedNanos = openedNanos;
  }

  Environment environment() {
    return views.environment();
  }

  @GuardedBy("lock")
  Reader reader() {
    return reader;
  }

  long transaction() {
    return transaction;
  }

  long openedNanos() {
    return openedNanos;
  }

  void checkOpen() {
    environment().checkOpen();
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "snapshot is closed");
    }
  }

  @Nullable Bytes get(LmdbTable table, Bytes key, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
    int ticket = environment().enter();
    try {
      lock.lock();
      try {
        checkOpen();
        table.checkNotDropped();
        return table.isVisibleTo(transaction) ? reader.get(table, key, neighbours) : null;
      } catch (RuntimeException e) {
        throw LmdbErrors.read("read from table " + table.name(), e);
      } finally {
        lock.unlock();
      }
    } finally {
      environment().leave(ticket);
    }
  }

  /** Registers a cursor, so that it is closed before the transaction. */
  void add(LmdbCursor cursor) {
    lock.lock();
    try {
      checkOpen();
      cursors.add(cursor);
    } finally {
      lock.unlock();
    }
  }

  /** Unregisters a cursor. */
  @GuardedBy("lock")
  void remove(LmdbCursor cursor) {
    cursors.remove(cursor);
  }

  /** Returns the reader to the pool. Does nothing if the view or the engine is already closed. */
  void close() {
    int ticket;
    try {
      ticket = environment().enter();
    } catch (KvException e) {
      return; // The engine is closing, and frees the reader once no call can use it.
    }
    try {
      if (end()) {
        views.remove(this);
        views.readers().release(reader);
      }
    } finally {
      environment().leave(ticket);
    }
  }

  /** Frees the reader instead of pooling it. The gate must be closed and drained. */
  void abandon() {
    if (end()) {
      reader.close();
    }
  }

  /** Marks the view as reported for being open too long; returns true only on the first call. */
  boolean markReported() {
    boolean first = !reported;
    reported = true;
    return first;
  }

  @SuppressWarnings("GuardedBy") // The view of each cursor is this one.
  private boolean end() {
    lock.lock();
    try {
      if (closed) {
        return false;
      }
      closed = true;
      cursors.forEach(LmdbCursor::closeNative);
      cursors.clear();
      return true;
    } finally {
      lock.unlock();
    }
  }
}
