package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.internal.engine.PageCache;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.lmdbjava.Cursor;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * Turns the system's read-ahead off while the stores do not fit in the {@link PageCache}. Readers
 * then request what they need through a {@link Prefetcher}. LMDB's own flag cannot change while a
 * store is open and grows. Thread-safe; use only inside the gate or with exclusive access.
 */
final class ReadAhead implements LongSupplier {
  private static final long PERIOD_NANOS = Duration.ofMillis(250).toNanos();

  private final Environment environment;
  private final Clock clock;
  private final boolean isAutomatic;
  private final int pageBytes;
  private final Prefetcher replaced = new Prefetcher();
  private volatile long fileBytes;
  private volatile long nextReviewNanos;
  private volatile boolean isOff;

  // The map that has received the advice. A larger one that replaces it has none.
  private volatile int mapGrowths;
  private volatile long mapAddress;

  ReadAhead(Environment environment, LmdbOptions options) {
    this.environment = environment;
    this.clock = options.platform.clock();
    this.isAutomatic = options.readAhead == null;
    this.pageBytes = environment.env().stat().pageSize;
    this.nextReviewNanos = clock.nanos();
  }

  /** Counts this store until {@link #close}. */
  void start() {
    measure();
    PageCache.register(this);
  }

  /** Returns the size of the file at the last review. */
  @Override
  public long getAsLong() {
    return fileBytes;
  }

  boolean isOff() {
    return isOff;
  }

  /** Prepares to replace a value, of which LMDB reads the first page. Only for the writer. */
  void willReplace(NativeBytes value) {
    // A page that the transaction has already changed is a copy outside the map.
    if (value.address() >= mapAddress && value.address() < mapAddress + environment.mapBytes()) {
      replaced.willRead(value.address(), 1);
    }
  }

  /** Adapts to the store's size, if that is due. The transaction must have written nothing. */
  void review(Txn<NativeBytes> transaction) {
    if (clock.nanos() - nextReviewNanos >= 0 || mapGrowths != environment.mapGrowths()) {
      reviewNow(transaction);
    }
  }

  private synchronized void reviewNow(Txn<NativeBytes> transaction) {
    nextReviewNanos = clock.nanos() + PERIOD_NANOS;
    if (mapGrowths != environment.mapGrowths()) {
      mapGrowths = environment.mapGrowths();
      isOff = false;
    }
    measure();
    if (!isAutomatic || PageCache.holdsAllStores()) {
      turnOn();
    } else if (!isOff && pageBytes <= MapAdvice.PAGE_BYTES) {
      turnOff(transaction);
    }
  }

  private void measure() {
    fileBytes = (environment.env().info().lastPageNumber + 1) * pageBytes;
  }

  /** LMDB does not reveal the map's address, but each page begins with its own number. */
  private void turnOff(Txn<NativeBytes> transaction) {
    Env<NativeBytes> env = environment.env();
    try (Cursor<NativeBytes> tables =
        env.dbiBuilder()
            .unnamed()
            .nativeComparator()
            .txn(transaction)
            .open()
            .openCursor(transaction)) {
      if (tables.first()) {
        long page = tables.key().address() & -pageBytes;
        mapAddress = page - NativeBytes.longAt(page) * pageBytes;
        MapAdvice.give(mapAddress, environment.mapBytes(), MapAdvice.RANDOM);
        isOff = true;
      }
    }
  }

  /** Allows read-ahead until the next review, for work that walks a whole table. */
  synchronized void turnOn() {
    if (isOff && mapGrowths == environment.mapGrowths()) {
      MapAdvice.give(mapAddress, environment.mapBytes(), MapAdvice.NORMAL);
      nextReviewNanos = clock.nanos();
    }
    isOff = false;
  }

  void close() {
    PageCache.unregister(this);
  }
}
