package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.entry.VerifiedLookup;
import dev.quoin.kv.internal.wire.ValueWithExpiry;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of one keyspace, in an embedded store or on a replica. Each read sees one
 * snapshot, without the entries that have expired at the hybrid time {@code now}. Thread-safe and
 * lock-free.
 *
 * <p>Long reads periodically run {@code checkDeadline}, which throws once the call has timed out.
 *
 * @param name the name of the keyspace, for error messages
 * @param number the number of the keyspace
 * @param source the engine, or a snapshot of it
 * @param sourceTime the hybrid time of a snapshot, which shows no later renewal of a lease
 * @param expired receives the end, in milliseconds since 1970, of each entry that a read omits
 */
public record KeyspaceReader(
    String name,
    int number,
    StorageEngine engine,
    StorageReader source,
    long sourceTime,
    Table table,
    LongConsumer expired) {
  /** The value of {@code now} for a store that has no expiring entries. */
  public static final long NOTHING_EXPIRES = 0;

  /** The maximum size of the keys and stored values that are read for one response. */
  public static final long MAX_RESPONSE_BYTES = 16L << 20;

  /** The maximum size of the keys and values in a page that is sent to a client. */
  public static final int MAX_PAGE_BYTES = 2 << 20;

  /** A page has one entry at most for this many of its bytes, because each costs heap objects. */
  private static final int PAGE_BYTES_PER_ENTRY = 64;

  /** The number of entries that even the smallest page may have. */
  private static final int SMALL_PAGE_ENTRIES = 256;

  /** A page ends after reading this multiple of its size, or of {@link #MAX_PAGE_BYTES}. */
  private static final int EXAMINED_PER_PAGE_BYTE = 8;

  /** The number of entries between two deadline checks. */
  private static final int DEADLINE_CHECK_INTERVAL = 256;

  /** Creates a reader of the engine's current state. */
  public KeyspaceReader(String name, int number, StorageEngine engine, Table table) {
    this(name, number, engine, engine, Long.MAX_VALUE, table, endMillis -> {});
  }

  /** Returns a reader of the same keyspace in a snapshot of the engine. */
  public KeyspaceReader in(StorageReader snapshot, long time) {
    return new KeyspaceReader(name, number, engine, snapshot, time, table, expired);
  }

  /** Returns a reader of the same entries that reports the expired ones to {@code listener}. */
  public KeyspaceReader reporting(LongConsumer listener) {
    return new KeyspaceReader(name, number, engine, source, sourceTime, table, listener);
  }

  /** Returns an entry, or null if it is absent or has expired at the hybrid time {@code now}. */
  public @Nullable Entry get(Bytes key, long now) {
    Bytes stored = VerifiedLookup.get(engine, source, table, key);
    return stored == null ? null : unexpired(key, stored, now);
  }

  /** Returns an entry even if it has expired, or null if it is absent. */
  public @Nullable StoredEntry stored(Bytes key) {
    Bytes stored = VerifiedLookup.get(engine, source, table, key);
    return stored == null ? null : StoredEntry.decode(name, key, stored);
  }

  /** Like {@link #get}, but also returns the entry's expiry. */
  public Response.Found found(Bytes key, long now) {
    Bytes stored = VerifiedLookup.get(engine, source, table, key);
    Entry entry = stored == null ? null : unexpired(key, stored, now);
    return stored == null || entry == null
        ? Response.Found.NOTHING
        : new Response.Found(entry, endMillis(ValueHeader.expiresAtMillis(stored)));
  }

  /** Like {@link #get}, but also returns how long a cache may keep the result. */
  Response.Loaded load(Bytes key, long now) {
    Bytes stored = VerifiedLookup.get(engine, source, table, key);
    Entry entry = stored == null ? null : ValueHeader.read(name, key, stored);
    long expiry = stored == null ? ValueHeader.NEVER : ValueHeader.expiresAtMillis(stored);
    if (stored == null || expiry == ValueHeader.NEVER) {
      return new Response.Loaded(entry, Response.Loaded.FOREVER);
    } else if (hasEnded(stored, now)) {
      return Response.Loaded.NOTHING;
    }
    // A lease can end at any time, and the store reports that only when it deletes the entry.
    boolean isUnknown = expiry < 0 || now == NOTHING_EXPIRES;
    return new Response.Loaded(entry, isUnknown ? 0 : expiry - HybridLogicalClock.millis(now) - 1);
  }

  public Response.Lifetime lifetime(Bytes key, long now) {
    Bytes stored = VerifiedLookup.get(engine, source, table, key);
    ValueHeader header = stored == null ? null : ValueHeader.decode(name, key, stored);
    return header == null || isExpired(header, now)
        ? Response.Lifetime.NOTHING
        : new Response.Lifetime(true, endMillis(header.expiresAtMillis()));
  }

  /**
   * Returns the entries that exist, in the order of {@code keys}.
   *
   * @throws KvException TOO_LARGE if there are several and their total size exceeds {@code
   *     maxBytes}; or the failure of {@code meter}
   */
  public List<Entry> getAll(
      Collection<Bytes> keys, long maxBytes, ReadMeter meter, long now, Runnable checkDeadline) {
    return source instanceof StorageEngine
        ? engine.readConsistently(
            state -> in(state, sourceTime).getEach(keys, maxBytes, meter, now, checkDeadline))
        : getEach(keys, maxBytes, meter, now, checkDeadline);
  }

  private List<Entry> getEach(
      Collection<Bytes> keys, long maxBytes, ReadMeter meter, long now, Runnable checkDeadline) {
    List<Entry> found = new ArrayList<>();
    long storedBytes = 0;
    long bytes = 0;
    int examined = 0;

    for (Bytes key : keys) {
      check(++examined, checkDeadline);
      Bytes stored = VerifiedLookup.get(engine, source, table, key);
      Entry entry = stored == null ? null : unexpired(key, stored, now);
      if (stored == null || entry == null) {
        continue;
      }
      found.add(entry);
      storedBytes += key.length() + stored.length();
      bytes += key.length() + entry.value().length();
      ReadTally.checkSize(found.size(), storedBytes, maxBytes);
      meter.collected(found.size(), bytes);
    }
    return found;
  }

  /**
   * Returns the first page of a scan. Even a keys-only scan reads the stored values, because their
   * headers hold the versions. Only the last page may be empty, because clients continue after the
   * last key, so a page skips any number of expired entries before its first.
   */
  public Page page(Scan scan, ScannedExpiries expiries, long now, Runnable checkDeadline) {
    List<Entry> entries = new ArrayList<>();
    if (scan.limit() == 0 || scan.range().isEmpty()) {
      return new Page(entries, null);
    }
    int maxEntries = Math.max(SMALL_PAGE_ENTRIES, scan.pageBytes() / PAGE_BYTES_PER_ENTRY);
    long maxExaminedBytes =
        (long) EXAMINED_PER_PAGE_BYTE * Math.max(scan.pageBytes(), MAX_PAGE_BYTES);
    long bytes = 0;
    long examinedBytes = 0;
    int examined = 0;
    try (Cursor cursor = source.scan(table, new ScanRange(scan.range(), scan.isReverse(), false))) {
      cursor.expect(scan.limit());
      while (entries.size() < scan.limit() && cursor.next()) {
        check(++examined, checkDeadline);
        Bytes key = cursor.key();
        Bytes stored = cursor.value();
        Entry entry = unexpired(key, stored, now);
        boolean isFull =
            entry != null && (bytes >= scan.pageBytes() || entries.size() == maxEntries);
        if (isFull || (examinedBytes >= maxExaminedBytes && !entries.isEmpty())) {
          Bytes last = entries.getLast().key();
          return new Page(entries, scan.after(last, entries.size()));
        }
        examinedBytes += key.length() + stored.length();
        if (entry == null) {
          continue;
        }
        if (scan.isKeysOnly()) {
          // The cursor's key may be a view of an array that also holds values.
          entry = new Entry(Bytes.copyOf(key.asByteBuffer()), Bytes.EMPTY, entry.version());
        }
        if (expiries != ScannedExpiries.NONE) {
          long expiry = ValueHeader.expiresAtMillis(stored);
          long end = expiries == ScannedExpiries.OWN ? Math.max(0, expiry) : endMillis(expiry);
          entry =
              new Entry(
                  entry.key(), new ValueWithExpiry(entry.value(), end).encode(), entry.version());
        }
        entries.add(entry);
        bytes += entry.key().length() + entry.value().length();
      }
    }
    return new Page(entries, null);
  }

  /** Returns the first key in a range, including expired entries, or null if there is none. */
  public @Nullable Bytes first(KeyRange range) {
    try (Cursor cursor = source.scan(table, ScanRange.forward(range).withoutValues())) {
      return cursor.next() ? cursor.key() : null;
    }
  }

  /** Counts the entries of a range. Reads no values if {@code now} is {@link #NOTHING_EXPIRES}. */
  public long count(KeyRange range, long now, Runnable checkDeadline) {
    if (range.isEmpty()) {
      return 0;
    }
    boolean expires = now != NOTHING_EXPIRES;
    ScanRange keys = ScanRange.forward(range);
    long count = 0;
    int examined = 0;
    try (Cursor cursor = source.scan(table, expires ? keys : keys.withoutValues())) {
      while (cursor.next()) {
        check(++examined, checkDeadline);
        boolean exists = !expires || unexpired(cursor.key(), cursor.value(), now) != null;
        count += exists ? 1 : 0;
      }
    }
    return count;
  }

  /**
   * Returns the count and digest of the unexpired entries in a range, for a transaction's check.
   */
  Result.Measured measure(KeyRange range, long now, Runnable checkDeadline) {
    long count = 0;
    long digest = 0;
    int examined = 0;
    try (Cursor cursor = source.scan(table, ScanRange.forward(range))) {
      while (cursor.next()) {
        check(++examined, checkDeadline);
        Entry entry = unexpired(cursor.key(), cursor.value(), now);
        if (entry != null) {
          count++;
          digest += Check.digest(entry);
        }
      }
    }
    return new Result.Measured(count, digest);
  }

  /** The entries that {@link #size} has measured, and the key after them, or null at the end. */
  record Measurement(Response.Counted counted, @Nullable Bytes next) {
    static final Measurement EMPTY = new Measurement(new Response.Counted(0), null);
  }

  /** Measures the unexpired entries among the first {@code maxBytes} that a range stores. */
  Measurement size(KeyRange range, long maxBytes, long now, Runnable checkDeadline) {
    long entries = 0;
    long bytes = 0;
    long examinedBytes = 0;
    int examined = 0;
    try (Cursor cursor = source.scan(table, ScanRange.forward(range))) {
      while (cursor.next()) {
        check(++examined, checkDeadline);
        Bytes key = cursor.key();
        if (examinedBytes >= maxBytes) {
          return new Measurement(new Response.Counted(entries, bytes), key);
        }
        Bytes stored = cursor.value();
        examinedBytes += key.length() + stored.length();
        Entry entry = unexpired(key, stored, now);
        if (entry != null) {
          entries++;
          bytes += key.length() + entry.value().length();
        }
      }
    }
    return new Measurement(new Response.Counted(entries, bytes), null);
  }

  /** Returns whether an entry of this keyspace, or the lease that owns it, has expired. */
  public boolean isExpired(ValueHeader header, long now) {
    // The entry may have been written, already expired, after the caller read the clock.
    return now != NOTHING_EXPIRES
        && hasEnded(header.expiresAtMillis(), Math.max(now, header.timestamp()));
  }

  private @Nullable Entry unexpired(Bytes key, Bytes stored, long now) {
    Entry entry = ValueHeader.read(name, key, stored);
    return hasEnded(stored, now) ? null : entry;
  }

  private boolean hasEnded(Bytes stored, long now) {
    return ValueHeader.expiresAtMillis(stored) != ValueHeader.NEVER
        && isExpired(ValueHeader.trusted(stored), now);
  }

  private boolean hasEnded(long expiry, long now) {
    if (expiry == ValueHeader.NEVER) {
      return false;
    }
    boolean isLease = expiry < 0;
    long end = endMillis(expiry);
    if (HybridLogicalClock.millis(isLease ? Math.min(now, sourceTime) : now) < end) {
      return false;
    }
    expired.accept(end);
    return true;
  }

  /** Resolves the expiry field of a header, which may name a lease. */
  private long endMillis(long expiry) {
    if (expiry >= 0) {
      return expiry;
    }
    Table index = engine.table(StoreLayout.table(ExpiryIndex.KEYSPACE));
    Bytes key = LeaseIndex.key(number, -expiry);
    Bytes stored = source.get(index, key);
    return LeaseIndex.endMillis(
        stored == null ? null : StoredEntry.decode(index.name(), key, stored));
  }

  private static void check(int examined, Runnable checkDeadline) {
    if (examined % DEADLINE_CHECK_INTERVAL == 0) {
      checkDeadline.run();
    }
  }
}
