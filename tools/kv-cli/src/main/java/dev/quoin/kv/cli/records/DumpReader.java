package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.wire.ValueWithExpiry;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries to dump, one page at a time. Not thread-safe.
 *
 * <p>The dump ends at the key that was last when it began. Without a snapshot, it would otherwise
 * follow a writer that appends faster than the output is written.
 */
final class DumpReader {
  private final Function<Scan, Page> plain;
  private final @Nullable Function<Scan, Page> withExpiries;
  private @Nullable Scan next;
  private boolean hasEnd;

  /**
   * Creates a reader.
   *
   * @param withExpiries returns each value as a {@link ValueWithExpiry}; null to omit the expiries
   */
  DumpReader(
      Function<Scan, Page> plain, @Nullable Function<Scan, Page> withExpiries, KeyRange range) {
    this.plain = plain;
    this.withExpiries = withExpiries;
    this.next = Scan.range(range);
  }

  /** Returns the records of the next page, possibly empty, or null after the last page. */
  @Nullable List<FileRecord> next() {
    if (next == null) {
      return null;
    }
    Page page = (withExpiries == null ? plain : withExpiries).apply(next);
    next = page.next();
    if (next != null && !hasEnd) {
      hasEnd = true;
      next = upToLastKey(next);
    }
    return page.entries().stream().map(this::record).toList();
  }

  /** Returns the part of a scan that has entries now, or null if it has none. */
  private @Nullable Scan upToLastKey(Scan rest) {
    for (Scan back = rest.reversed().keysOnly().limit(1); back != null; ) {
      Page page = plain.apply(back);
      if (!page.entries().isEmpty()) {
        Bytes last = page.entries().get(0).key();
        return rest.within(new KeyRange(rest.range().from(), KeyRange.after(last)));
      }
      back = page.next();
    }
    return null;
  }

  private FileRecord record(Entry entry) {
    if (withExpiries == null) {
      return new FileRecord(entry.key(), entry.value());
    }
    ValueWithExpiry found = ValueWithExpiry.decode(entry.value());
    long millis = found.expiresAtMillis();
    return new FileRecord(
        entry.key(),
        found.value(),
        millis == 0 ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(millis)));
  }
}
