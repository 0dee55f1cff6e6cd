package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What reads find in a keyspace, embedded and on replicas. Each sees one point in time, and no
 * entry that had expired by then. Thread-safe; takes no lock.
 *
 * <p>What may take long is given {@code inTime}, which throws once the call's time is up, and is
 * asked now and then.
 *
 * @param name the keyspace, for messages
 * @param number the number of the keyspace
 */
public record KeyspaceReader(String name, int number, StorageEngine engine, Table table) {
  /** The time at which nothing has expired, for a store in which nothing does. */
  public static final long NOTHING_EXPIRES = 0;

  /** The most bytes of keys and stored values that are read together for a network. */
  public static final long MAX_ANSWER_BYTES = 16L << 20;

  /** The most bytes of keys and values on one page for a network. */
  public static final int MAX_PAGE_BYTES = 2 << 20;

  /** Entries between two looks at the time. */
  private static final int STEP = 256;

  /** Returns an entry, or null if it is absent or has expired at the hybrid time {@code now}. */
  public @Nullable Entry get(Bytes key, long now) {
    Bytes stored = engine.get(table, key);
    return stored == null ? null : unexpired(key, stored, now);
  }

  /** As {@link #get}, with the time at which the entry expires. */
  public Response.Found found(Bytes key, long now) {
    Bytes stored = engine.get(table, key);
    Entry entry = stored == null ? null : unexpired(key, stored, now);
    return stored == null || entry == null
        ? Response.Found.NOTHING
        : new Response.Found(entry, endMillis(ValueHeader.expiresAtMillis(stored)));
  }

  /** Returns when an entry expires, as {@link #get} finds it. */
  public Response.Lifetime lifetime(Bytes key, long now) {
    Bytes stored = engine.get(table, key);
    ValueHeader header = stored == null ? null : ValueHeader.decode(name, key, stored);
    return header == null || isExpired(header, now)
        ? Response.Lifetime.NOTHING
        : new Response.Lifetime(true, endMillis(header.expiresAtMillis()));
  }

  /**
   * Returns those entries that there are, in the order of the keys.
   *
   * @throws KvException TOO_LARGE if there are several with more than {@code most} bytes together
   */
  public List<Entry> getAll(Collection<Bytes> keys, long most, long now, Runnable inTime) {
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    int looked = 0;
    try (Snapshot snapshot = engine.snapshot()) {
      for (Bytes key : keys) {
        check(++looked, inTime);
        Bytes stored = snapshot.get(table, key);
        Entry entry = stored == null ? null : unexpired(key, stored, now);
        if (stored == null || entry == null) {
          continue;
        }
        bytes += key.length() + stored.length();
        if (bytes > most && !found.isEmpty()) {
          throw KvException.notApplied(
              ErrorCode.TOO_LARGE,
              "the entries together have more than %s bytes; ask for fewer at a time"
                  .formatted(most));
        }
        found.add(entry);
      }
    }
    return found;
  }

  /**
   * Returns the first page of a scan. Values are read even where only keys are asked for: an
   * entry's version stands before them.
   */
  public Page page(Scan scan, long now, Runnable inTime) {
    List<Entry> entries = new ArrayList<>();
    if (scan.limit() == 0 || scan.range().isEmpty()) {
      return new Page(entries, null);
    }
    long bytes = 0;
    int looked = 0;
    try (Cursor cursor = engine.scan(table, new ScanRange(scan.range(), scan.isReverse(), false))) {
      while (entries.size() < scan.limit() && cursor.next()) {
        check(++looked, inTime);
        Entry entry = unexpired(cursor.key(), cursor.value(), now);
        if (entry == null) {
          continue;
        }
        if (bytes >= scan.pageBytes()) {
          Bytes last = entries.get(entries.size() - 1).key();
          return new Page(entries, scan.after(last, entries.size()));
        }
        if (scan.isKeysOnly()) {
          entry = new Entry(entry.key(), Bytes.EMPTY, entry.version());
        }
        entries.add(entry);
        bytes += entry.key().length() + entry.value().length();
      }
    }
    return new Page(entries, null);
  }

  /** Returns whether there is an entry that has expired at the hybrid time {@code now}. */
  public boolean hasExpired(Bytes key, long now) {
    Bytes stored = engine.get(table, key);
    return stored != null && isExpired(ValueHeader.decode(name, key, stored), now);
  }

  /** Returns the first key of a range, of an entry that has expired or not; null if it is empty. */
  public @Nullable Bytes first(KeyRange range) {
    try (Cursor cursor = engine.scan(table, ScanRange.forward(range).withoutValues())) {
      return cursor.next() ? cursor.key() : null;
    }
  }

  /** Counts the entries of a range; where nothing expires no value is looked at. */
  public long count(KeyRange range, long now, Runnable inTime) {
    if (range.isEmpty()) {
      return 0;
    }
    boolean expires = now != NOTHING_EXPIRES;
    ScanRange keys = ScanRange.forward(range);
    long count = 0;
    int looked = 0;
    try (Cursor cursor = engine.scan(table, expires ? keys : keys.withoutValues())) {
      while (cursor.next()) {
        check(++looked, inTime);
        boolean isThere = !expires || unexpired(cursor.key(), cursor.value(), now) != null;
        count += isThere ? 1 : 0;
      }
    }
    return count;
  }

  /** Returns whether an entry of this keyspace has expired, by itself or with its lease. */
  public boolean isExpired(ValueHeader header, long now) {
    return isOver(header.expiresAtMillis(), now);
  }

  private @Nullable Entry unexpired(Bytes key, Bytes stored, long now) {
    Entry entry = ValueHeader.read(name, key, stored);
    return isOver(ValueHeader.expiresAtMillis(stored), now) ? null : entry;
  }

  private boolean isOver(long expiry, long now) {
    return expiry != ValueHeader.NEVER && HybridLogicalClock.millis(now) >= endMillis(expiry);
  }

  /** Resolves the expiry field of a header, which may name a lease. */
  private long endMillis(long expiry) {
    if (expiry >= 0) {
      return expiry;
    }
    Table index = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
    Bytes key = LeaseIndex.key(number, -expiry);
    Bytes stored = engine.get(index, key);
    return LeaseIndex.endMillis(
        stored == null
            ? null
            : StoredEntry.of(ValueHeader.decode(index.name(), key, stored), stored));
  }

  private static void check(int looked, Runnable inTime) {
    if (looked % STEP == 0) {
      inTime.run();
    }
  }
}
