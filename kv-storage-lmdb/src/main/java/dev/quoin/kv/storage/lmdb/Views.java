package dev.quoin.kv.storage.lmdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the open views and reports those that stay open too long. Thread-safe. */
final class Views {
  private final Environment environment;
  private final ReaderPool readers;
  private final Clock clock;
  private final StorageListener listener;
  private final long longReadNanos;
  private final Set<View> open = ConcurrentHashMap.newKeySet();

  @GuardedBy("this")
  private long knownPages;

  /** The transaction by which the file had reached its size. */
  @GuardedBy("this")
  private long grownBy;

  Views(
      Environment environment,
      ReaderPool readers,
      Clock clock,
      StorageListener listener,
      Duration longRead) {
    this.environment = environment;
    this.readers = readers;
    this.clock = clock;
    this.listener = listener;
    this.longReadNanos = longRead.toNanos();
  }

  Environment environment() {
    return environment;
  }

  ReaderPool readers() {
    return readers;
  }

  View open() {
    oldestNanos();
    return readers.await(() -> {
      Reader reader = readers.tryPin();
      if (reader == null) {
        return null;
      }
      View view = null;
      try {
        view = new View(this, reader, clock.nanos());
        open.add(view);
        return view;
      } catch (RuntimeException | Error e) {
        // A leaked reader would prevent the reuse of pages until the engine is closed.
        if (view != null) {
          open.remove(view);
        }
        readers.release(reader);
        throw e;
      }
    });
  }

  boolean anyOlderThan(long transaction) {
    return open.stream().anyMatch(view -> view.transaction() < transaction);
  }

  /**
   * Returns whether the file has grown since an open view began. LMDB then had no page to reuse,
   * and cannot reuse those that it has freed since.
   */
  synchronized boolean pinFreePages(long filePages, long lastTransaction) {
    if (filePages > knownPages) {
      grownBy = lastTransaction;
    }
    knownPages = filePages;
    return anyOlderThan(grownBy);
  }

  void remove(View view) {
    open.remove(view);
  }

  /** Returns the age of the oldest view, or 0 if none, and reports long reads to the listener. */
  long oldestNanos() {
    if (open.isEmpty()) {
      return 0;
    }
    long now = clock.nanos();
    long oldest = 0;
    for (View view : open) {
      long age = now - view.openedNanos();
      oldest = Math.max(oldest, age);
      if (age > longReadNanos) {
        reportLongRead(view, age);
      }
    }
    return oldest;
  }

  private synchronized void reportLongRead(View view, long age) {
    if (view.markReported()) {
      listener.hint(
          "a snapshot or cursor has been open for %s ms; until it is closed, freed pages cannot be reused and the data file grows"
              .formatted(age / 1_000_000));
    }
  }

  /** Frees all views. The gate must be closed and drained. */
  void abandon() {
    open.forEach(View::abandon);
    open.clear();
  }
}
