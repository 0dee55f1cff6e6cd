package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response.Lifetime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries to dump, one page at a time. Scan results do not include expiry times, so these
 * are fetched with concurrent requests. Not thread-safe.
 *
 * <p>A lookup may find a later entry than the scan did, or none. So it counts only if the entry's
 * version is the same afterwards. Otherwise the entry is read again. A busy entry may never keep
 * its version, so that read counts if the lookups before and after it are equal.
 *
 * <p>The dump ends at the key that was last when it began. It would otherwise follow a writer that
 * appends faster than the output is written.
 */
final class DumpReader {
  /** The maximum number of concurrent expiry lookups, equal to the concurrency of a load. */
  private static final int MAX_IN_FLIGHT = 2048;

  /** How often an expiry that keeps changing is looked up. The last one then counts. */
  private static final int MAX_ROUNDS = 4;

  /**
   * The reads of single keys.
   *
   * @param hasWriters false for a snapshot or a local store, whose entries can only expire
   */
  record Lookups(
      Function<Bytes, CompletableFuture<Lifetime>> lifetime,
      Function<Bytes, CompletableFuture<Optional<Entry>>> get,
      boolean hasWriters) {}

  private final Function<Scan, Page> reader;
  private @Nullable Scan next;
  private boolean hasEnd;
  private @Nullable Lookups lookups;

  /** Creates a reader, which omits expiries if {@code lookups} is null. */
  DumpReader(Function<Scan, Page> reader, KeyRange range, @Nullable Lookups lookups) {
    this.reader = reader;
    this.next = Scan.range(range);
    this.lookups = lookups;
  }

  /** Returns the records of the next page, possibly empty, or null after the last page. */
  @Nullable List<FileRecord> next() {
    if (next == null) {
      return null;
    }
    Page page = reader.apply(next);
    next = page.next();
    if (next != null && !hasEnd) {
      hasEnd = true;
      next = upToLastKey(next);
    }
    List<Entry> entries = page.entries();
    if (lookups != null && !entries.isEmpty()) {
      try {
        return withExpiries(entries, lookups);
      } catch (KvException e) {
        if (!e.isUnsupportedOperation()) {
          throw e;
        }
        // Older releases do not support expiry, so none of their entries expire.
        lookups = null;
      }
    }
    return entries.stream().map(entry -> new FileRecord(entry.key(), entry.value())).toList();
  }

  /** Returns the part of a scan that has entries now, or null if it has none. */
  private @Nullable Scan upToLastKey(Scan rest) {
    for (Scan back = rest.reversed().keysOnly().limit(1); back != null; ) {
      Page page = reader.apply(back);
      if (!page.entries().isEmpty()) {
        Bytes last = page.entries().get(0).key();
        return rest.within(new KeyRange(rest.range().from(), KeyRange.after(last)));
      }
      back = page.next();
    }
    return null;
  }

  private List<FileRecord> withExpiries(List<Entry> page, Lookups reads) {
    List<Lifetime> all = forEach(keys(page), reads.lifetime);
    boolean isCertain =
        !reads.hasWriters && all.stream().allMatch(found -> found.expiresAtMillis() != 0);
    List<Entry> current = isCertain ? page : scanKeysAgain(page);
    Iterator<Lifetime> lifetimes = all.iterator();
    List<FileRecord> records = new ArrayList<>(page.size());
    Map<Bytes, Lifetime> changed = new HashMap<>();
    int next = 0;
    for (Entry entry : page) {
      while (next < current.size() && current.get(next).key().compareTo(entry.key()) < 0) {
        next++;
      }
      Lifetime found = lifetimes.next();
      if (found.exists() && next < current.size() && isSameWrite(entry, current.get(next))) {
        records.add(record(entry, found));
        next++;
      } else {
        changed.put(entry.key(), found);
      }
    }
    if (!changed.isEmpty()) {
      records.addAll(readAgain(changed, reads));
      records.sort(Comparator.comparing(FileRecord::key));
    }
    return records;
  }

  private static boolean isSameWrite(Entry one, Entry other) {
    return one.key().equals(other.key()) && one.version().equals(other.version());
  }

  /** Returns the keys and versions that the range of a page has now, in order. */
  private List<Entry> scanKeysAgain(List<Entry> page) {
    Bytes last = page.get(page.size() - 1).key();
    List<Entry> entries = new ArrayList<>(page.size());
    Scan rest = Scan.range(new KeyRange(page.get(0).key(), KeyRange.after(last))).keysOnly();
    while (rest != null) {
      Page part = reader.apply(rest);
      entries.addAll(part.entries());
      rest = part.next();
    }
    return entries;
  }

  /** Returns the records of those keys that still exist, given the latest lookup of each. */
  private static List<FileRecord> readAgain(Map<Bytes, Lifetime> pending, Lookups reads) {
    List<FileRecord> records = new ArrayList<>();
    for (int round = 2; round <= MAX_ROUNDS && !pending.isEmpty(); round++) {
      List<Entry> entries =
          forEach(List.copyOf(pending.keySet()), reads.get).stream()
              .flatMap(Optional::stream)
              .toList();
      Iterator<Lifetime> lifetimes = forEach(keys(entries), reads.lifetime).iterator();
      Map<Bytes, Lifetime> unconfirmed = new HashMap<>();
      for (Entry entry : entries) {
        Lifetime found = lifetimes.next();
        if (found.exists() && (found.equals(pending.get(entry.key())) || round == MAX_ROUNDS)) {
          records.add(record(entry, found));
        } else {
          unconfirmed.put(entry.key(), found);
        }
      }
      pending = unconfirmed;
    }
    return records;
  }

  private static FileRecord record(Entry entry, Lifetime lifetime) {
    long millis = lifetime.expiresAtMillis();
    Expiry expiry = millis == 0 ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(millis));
    return new FileRecord(entry.key(), entry.value(), expiry);
  }

  private static List<Bytes> keys(List<Entry> entries) {
    return entries.stream().map(Entry::key).toList();
  }

  private static <T> List<T> forEach(List<Bytes> keys, Function<Bytes, CompletableFuture<T>> read) {
    List<T> results = new ArrayList<>(keys.size());
    for (int from = 0; from < keys.size(); from += MAX_IN_FLIGHT) {
      List<Bytes> chunk = keys.subList(from, Math.min(keys.size(), from + MAX_IN_FLIGHT));
      chunk.stream().map(read).toList().forEach(lookup -> results.add(Futures.join(lookup)));
    }
    return results;
  }
}
