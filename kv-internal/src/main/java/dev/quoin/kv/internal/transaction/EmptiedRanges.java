package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of one keyspace that a transaction has read, and in which it has deleted every entry.
 * A scan skips them, because the commit already checks that nothing was added. Not thread-safe.
 */
final class EmptiedRanges {
  /** By their first key, which is empty for an open start. They neither overlap nor touch. */
  private final NavigableMap<Bytes, KeyRange> ranges = new TreeMap<>();

  private static Bytes start(KeyRange range) {
    return Objects.requireNonNullElse(range.from(), Bytes.EMPTY);
  }

  private static boolean reaches(KeyRange range, @Nullable Bytes end) {
    return range.to() == null || (end != null && range.to().compareTo(end) >= 0);
  }

  private static @Nullable KeyRange rangeOf(Map.@Nullable Entry<Bytes, KeyRange> entry) {
    return entry == null ? null : entry.getValue();
  }

  void add(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    KeyRange before = rangeOf(ranges.floorEntry(start(range)));
    Bytes from = start(before != null && reaches(before, start(range)) ? before : range);
    KeyRange merged = new KeyRange(from, range.to());
    for (KeyRange next = rangeOf(ranges.ceilingEntry(from));
        next != null && reaches(merged, start(next));
        next = rangeOf(ranges.ceilingEntry(from))) {
      ranges.remove(start(next));
      merged = reaches(merged, next.to()) ? merged : new KeyRange(from, next.to());
    }
    ranges.put(from, merged);
  }

  /** Excludes a key that the transaction has written. */
  void remove(Bytes key) {
    KeyRange around = rangeOf(ranges.floorEntry(key));
    if (around != null && around.contains(key)) {
      ranges.remove(start(around));
      add(new KeyRange(around.from(), key));
      add(new KeyRange(KeyRange.after(key), around.to()));
    }
  }

  /** Returns the emptied range in which a scan of a non-empty range would begin, or null. */
  @Nullable KeyRange atStartOf(KeyRange range, boolean isReverse) {
    if (!isReverse) {
      KeyRange first = rangeOf(ranges.floorEntry(start(range)));
      return first != null && first.contains(start(range)) ? first : null;
    }
    KeyRange last =
        rangeOf(range.to() == null ? ranges.lastEntry() : ranges.lowerEntry(range.to()));
    return last != null && reaches(last, range.to()) ? last : null;
  }
}
