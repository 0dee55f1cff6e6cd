package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.transaction.OwnWrites.Change;
import dev.quoin.kv.spi.message.Check;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One page of a transaction's scan, which merges the pages of the store with the buffered writes.
 * The caller alternates {@link #nextRead} and {@link #accept}, and so can read for several scans at
 * once. Not thread-safe.
 */
final class MergedScan {
  /** The most buffered writes in which a scan looks ahead for deletes, before each read. */
  private static final long MAX_WINDOW = 16_384;

  private final String keyspace;
  private final Scan whole;
  private final OwnWrites own;
  private final @Nullable List<Check> checks;
  private final List<Entry> entries = new ArrayList<>();

  /** The part of the range that has not been passed, or null if there is none. */
  private @Nullable KeyRange rest;

  private long window;
  private boolean isPageFull;

  /** Creates a scan that adds what it depends on to {@code checks}, unless that is null. */
  MergedScan(String keyspace, Scan scan, OwnWrites own, @Nullable List<Check> checks) {
    this.keyspace = keyspace;
    this.whole = scan;
    this.own = own;
    this.checks = checks;
    this.rest = scan.range().isEmpty() ? null : scan.range();
    this.window = Math.min(scan.limit(), MAX_WINDOW) + 1;
  }

  /** Returns the scan of the store that is needed next, or null if the page is complete. */
  @Nullable Scan nextRead() {
    for (Scan part = remainder(); part != null; part = remainder()) {
      KeyRange emptied = own.emptied.atStartOf(part.range(), part.isReverse());
      if (emptied == null) {
        return isPageFull ? null : widened(part).with(ReadOptions.DEFAULT);
      }
      rest = beyond(part, emptied);
    }
    return null;
  }

  /** Entries that this transaction has deleted do not count toward the limit. */
  private Scan widened(Scan part) {
    long deleted = 0;
    // A stream would first count all changes in the range.
    Iterator<Change> changes = own.within(part).values().iterator();
    for (long seen = 0; seen < window && changes.hasNext(); seen++) {
      deleted += own.hides(changes.next()) ? 1 : 0;
    }
    return part.limit(part.limit() + Math.min(deleted, Long.MAX_VALUE - part.limit()));
  }

  /** Takes the store's page for the result of {@link #nextRead}. */
  void accept(Scan read, Page stored) {
    Scan part = Objects.requireNonNull(remainder());
    rest = beyond(part, merge(part.within(covered(read, stored)), stored));
    isPageFull = stored.next() != null && !entries.isEmpty();
    window = Math.min(2 * window, MAX_WINDOW);
  }

  /** Returns the page, once {@link #nextRead} has returned null. */
  Page page() {
    return new Page(entries, remainder());
  }

  private @Nullable Scan remainder() {
    long limit = whole.limit();
    return rest == null || entries.size() >= limit
        ? null
        : whole.within(rest).limit(limit == Long.MAX_VALUE ? limit : limit - entries.size());
  }

  /**
   * Applies the buffered writes to a page of the store, and adds the result to the entries.
   *
   * @param scan has the range that the page covers
   * @return the part of that range that the result depends on, which the commit will check
   */
  private KeyRange merge(Scan scan, Page stored) {
    NavigableMap<Bytes, Change> changes = own.within(scan);
    List<Entry> found = stored.entries();
    List<Entry> merged = new ArrayList<>();
    int passed = 0;
    boolean beginsDeleted = false;
    Map.Entry<Bytes, Change> write = changes.firstEntry();
    while (merged.size() < scan.limit() && (write != null || passed < found.size())) {
      Entry entry = passed < found.size() ? found.get(passed) : null;
      if (write == null || (entry != null && precedes(scan, entry.key(), write.getKey()))) {
        merged.add(found.get(passed++));
        continue;
      }
      Bytes key = write.getKey();
      Entry old = entry != null && entry.key().equals(key) ? found.get(passed++) : null;
      if (own.hides(write.getValue())) {
        beginsDeleted |= merged.isEmpty();
      } else if (scan.isKeysOnly()) {
        merged.add(new Entry(key, Bytes.EMPTY, OwnWrites.UNCOMMITTED));
      } else {
        merged.add(applyInScan(key, write.getValue(), old));
      }
      write = changes.higherEntry(key);
    }
    entries.addAll(merged);

    KeyRange seen = covered(scan, new Page(merged, null));
    if (checks == null) {
      return seen;
    }
    long digest = found.stream().limit(passed).mapToLong(Check::digest).sum();
    checks.add(new Check.RangeUnchanged(keyspace, seen, passed, digest));
    if (beginsDeleted) {
      own.emptied.add(merged.isEmpty() ? seen : before(scan, merged.get(0).key()));
    }
    return seen;
  }

  /** Applies a put or an increment. A failure ends the scan, but has revealed the stored entry. */
  private Entry applyInScan(Bytes key, Change change, @Nullable Entry stored) {
    try {
      return Objects.requireNonNull(own.applyWrite(key, change, stored));
    } catch (KvException e) {
      if (checks != null) {
        checks.add(new Check.Unchanged(keyspace, key, stored == null ? null : stored.version()));
      }
      throw e;
    }
  }

  private static boolean precedes(Scan scan, Bytes key, Bytes other) {
    return scan.isReverse() ? key.compareTo(other) > 0 : key.compareTo(other) < 0;
  }

  /** Returns the part of the scan's range that it passes before a key. */
  private static KeyRange before(Scan scan, Bytes key) {
    return scan.isReverse()
        ? new KeyRange(KeyRange.after(key), scan.range().to())
        : new KeyRange(scan.range().from(), key);
  }

  /** Returns what remains of the scan's range after a range at its start, or null if nothing. */
  private static @Nullable KeyRange beyond(Scan scan, KeyRange passed) {
    Bytes edge = scan.isReverse() ? passed.from() : passed.to();
    KeyRange rest =
        scan.isReverse()
            ? new KeyRange(scan.range().from(), edge)
            : new KeyRange(edge, scan.range().to());
    return edge == null || rest.isEmpty() ? null : rest;
  }

  /** Returns the part of the scan's range that the page covers completely. */
  private static KeyRange covered(Scan scan, Page page) {
    KeyRange range = scan.range();
    Scan next = page.next();
    List<Entry> found = page.entries();
    if (next != null) {
      return scan.isReverse()
          ? new KeyRange(next.range().to(), range.to())
          : new KeyRange(range.from(), next.range().from());
    }
    if (found.size() < scan.limit()) {
      return range;
    }
    Bytes last = found.getLast().key();
    return scan.isReverse()
        ? new KeyRange(last, range.to())
        : new KeyRange(range.from(), KeyRange.after(last));
  }
}
