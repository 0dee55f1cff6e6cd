package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries to dump, one page at a time. Scan results do not include expiry times, so these
 * are fetched with concurrent requests. Not thread-safe.
 *
 * <p>The dump ends at the key that was last when it began. It would otherwise follow a writer that
 * appends faster than the output is written.
 */
final class DumpReader {
  /** The maximum number of concurrent expiry lookups, equal to the concurrency of a load. */
  private static final int MAX_IN_FLIGHT = 2048;

  private final Function<Scan, Page> reader;
  private @Nullable Scan next;
  private boolean hasEnd;
  private @Nullable Function<Bytes, CompletableFuture<Optional<Instant>>> expiry;

  /** Creates a reader. {@code expiry} looks up a key's expiry, or is null to omit expiries. */
  DumpReader(
      Function<Scan, Page> reader,
      KeyRange range,
      @Nullable Function<Bytes, CompletableFuture<Optional<Instant>>> expiry) {
    this.reader = reader;
    this.next = Scan.range(range);
    this.expiry = expiry;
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
    List<Optional<Instant>> expiries = new ArrayList<>(entries.size());
    for (int from = 0; expiry != null && from < entries.size(); from += MAX_IN_FLIGHT) {
      List<Entry> chunk = entries.subList(from, Math.min(entries.size(), from + MAX_IN_FLIGHT));
      await(chunk.stream().map(Entry::key).map(expiry).toList(), expiries);
    }
    return expiry == null ? records(entries) : records(entries, expiries);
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

  private void await(
      List<CompletableFuture<Optional<Instant>>> lookups, List<Optional<Instant>> expiries) {
    try {
      lookups.forEach(lookup -> expiries.add(lookup.join()));
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof KvException failure)) {
        throw e;
      }
      if (!failure.isUnsupportedOperation()) {
        throw failure;
      }
      // Older releases do not support expiry, so none of their entries expire.
      expiry = null;
    }
  }

  private static List<FileRecord> records(List<Entry> entries) {
    return entries.stream().map(entry -> new FileRecord(entry.key(), entry.value())).toList();
  }

  private List<FileRecord> records(List<Entry> entries, List<Optional<Instant>> expiries) {
    Set<Bytes> existing =
        expiries.contains(Optional.<Instant>empty()) ? existingKeys(entries) : Set.of();
    List<FileRecord> records = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Optional<Instant> moment = expiries.get(i);
      if (moment.isPresent() || existing.contains(entry.key())) {
        records.add(
            new FileRecord(
                entry.key(), entry.value(), moment.map(Expiry::at).orElse(Expiry.NEVER)));
      }
    }
    return records;
  }

  /**
   * Returns the keys in the page's range that still exist. An expiry lookup is empty both for an
   * entry that never expires and for one that has expired since the scan.
   */
  private Set<Bytes> existingKeys(List<Entry> page) {
    Bytes first = page.get(0).key();
    Bytes last = page.get(page.size() - 1).key();
    Set<Bytes> keys = new HashSet<>();
    Scan rest = Scan.range(new KeyRange(first, KeyRange.after(last))).keysOnly();
    while (rest != null) {
      Page part = reader.apply(rest);
      part.entries().forEach(entry -> keys.add(entry.key()));
      rest = part.next();
    }
    return keys;
  }
}
