package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response.Lifetime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries to dump, one page at a time. Scan results do not include expiry times, so these
 * are fetched with concurrent requests. Not thread-safe.
 *
 * <p>A lookup may find a later entry than the scan did, or none. So it counts only if the entry's
 * version is the same afterwards. Otherwise the entry is read again, and looked up again. A busy
 * entry may never keep its version for so long, so two equal lookups around that read suffice too.
 *
 * <p>The dump ends at the key that was last when it began. It would otherwise follow a writer that
 * appends faster than the output is written.
 */
final class DumpReader {
  /** The maximum number of concurrent expiry lookups, equal to the concurrency of a load. */
  private static final int MAX_IN_FLIGHT = 2048;

  /** How often an expiry that keeps changing is looked up. The last one then counts. */
  private static final int MAX_ROUNDS = 4;

  /** The reads of single keys. */
  record Lookups(
      Function<Bytes, CompletableFuture<Lifetime>> lifetime,
      Function<Bytes, CompletableFuture<Optional<Entry>>> get) {}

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
    Map<Bytes, FileRecord> records = new TreeMap<>();
    Map<Bytes, Lifetime> earlier = new HashMap<>();
    List<Entry> pending = page;
    for (int round = 0; round < MAX_ROUNDS && !pending.isEmpty(); round++) {
      Iterator<Lifetime> lifetimes = forEach(pending, reads.lifetime).iterator();
      List<Entry> unconfirmed = new ArrayList<>();
      for (Entry entry : pending) {
        Lifetime found = lifetimes.next();
        if (found.exists()) {
          records.put(entry.key(), record(entry, found.expiresAtMillis()));
        }
        if (!found.equals(earlier.put(entry.key(), found)) || !found.exists()) {
          unconfirmed.add(entry);
        }
      }
      Iterator<Optional<Entry>> current =
          (round == 0 ? rereadChanged(page, reads) : forEach(unconfirmed, reads.get)).iterator();
      pending = new ArrayList<>();
      for (Entry entry : unconfirmed) {
        Entry now = current.next().orElse(null);
        if (now == null) {
          records.remove(entry.key());
        } else if (!now.version().equals(entry.version()) || !records.containsKey(entry.key())) {
          pending.add(now);
        }
      }
    }
    return List.copyOf(records.values());
  }

  private static FileRecord record(Entry entry, long expiresAtMillis) {
    Expiry expiry =
        expiresAtMillis == 0 ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(expiresAtMillis));
    return new FileRecord(entry.key(), entry.value(), expiry);
  }

  /** Returns the current entries of a page. One scan of the keys finds most of them unchanged. */
  private List<Optional<Entry>> rereadChanged(List<Entry> page, Lookups reads) {
    Bytes last = page.get(page.size() - 1).key();
    Map<Bytes, Version> versions = new HashMap<>();
    Scan rest = Scan.range(new KeyRange(page.get(0).key(), KeyRange.after(last))).keysOnly();
    while (rest != null) {
      Page part = reader.apply(rest);
      part.entries().forEach(entry -> versions.put(entry.key(), entry.version()));
      rest = part.next();
    }
    return forEachEntry(
        page,
        entry ->
            entry.version().equals(versions.get(entry.key()))
                ? CompletableFuture.completedFuture(Optional.of(entry))
                : reads.get.apply(entry.key()));
  }

  private static <T> List<T> forEach(
      List<Entry> entries, Function<Bytes, CompletableFuture<T>> read) {
    return forEachEntry(entries, read.compose(Entry::key));
  }

  private static <T> List<T> forEachEntry(
      List<Entry> entries, Function<Entry, CompletableFuture<T>> read) {
    List<T> results = new ArrayList<>(entries.size());
    for (int from = 0; from < entries.size(); from += MAX_IN_FLIGHT) {
      List<Entry> chunk = entries.subList(from, Math.min(entries.size(), from + MAX_IN_FLIGHT));
      chunk.stream().map(read).toList().forEach(lookup -> results.add(Futures.join(lookup)));
    }
    return results;
  }
}
