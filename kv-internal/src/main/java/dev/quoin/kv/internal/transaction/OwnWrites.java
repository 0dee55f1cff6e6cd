package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Edit;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's buffered writes to one keyspace, arranged so that a scan visits only those that
 * it passes. Not thread-safe.
 */
final class OwnWrites {
  /** The placeholder version of an entry that is written but not yet committed. */
  static final Version UNCOMMITTED = new Version(0, 0);

  /** A buffered write to one key. */
  sealed interface Change {}

  record Written(Bytes value, Expiry expiry) implements Change {}

  record Removed() implements Change {}

  /** Increments of the stored counter. They are summed, except where the sum would overflow. */
  record Added(List<Long> deltas) implements Change {
    Added plus(long delta) {
      List<Long> all = new ArrayList<>(deltas);
      long last = all.getLast();
      if (delta > 0 ? last > Long.MAX_VALUE - delta : last < Long.MIN_VALUE - delta) {
        all.add(delta);
      } else {
        all.set(all.size() - 1, last + delta);
      }
      return new Added(all);
    }
  }

  final EmptiedRanges emptied = new EmptiedRanges();
  private final NavigableMap<Bytes, Change> changes = new TreeMap<>();
  private final long nowMillis;

  /** Creates an empty buffer, in which puts that expire by {@code nowMillis} act as deletes. */
  OwnWrites(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  void put(Bytes key, Change change) {
    changes.put(key, change);
    if (!hides(change)) {
      emptied.remove(key);
    }
  }

  /** Returns a view of the changes in a scan's range, in its order. */
  NavigableMap<Bytes, Change> within(Scan scan) {
    KeyRange range = scan.range();
    Bytes from = Objects.requireNonNullElse(range.from(), Bytes.EMPTY);
    NavigableMap<Bytes, Change> part =
        range.to() == null
            ? changes.tailMap(from, true)
            : changes.subMap(from, true, range.to(), false);
    return scan.isReverse() ? part.descendingMap() : part;
  }

  boolean hides(@Nullable Change change) {
    return effectOf(change) instanceof Removed;
  }

  /** Returns a change as later calls see it: a put that has already expired acts as a delete. */
  @Nullable Change effectOf(@Nullable Change change) {
    return change instanceof Written written
            && written.expiry() instanceof Expiry.At at
            && at.epochMillis() <= nowMillis
        ? new Removed()
        : change;
  }

  /** Applies a buffered write to an entry. Returns null for a delete. */
  @Nullable Entry applyWrite(Bytes key, Change change, @Nullable Entry entry) {
    if (effectOf(change) instanceof Written written) {
      return new Entry(key, written.value(), UNCOMMITTED);
    } else if (change instanceof Added added) {
      Bytes value = entry == null ? decimal(0) : entry.value();
      for (long delta : added.deltas()) {
        value = sum(key, value, delta);
      }
      return new Entry(key, value, UNCOMMITTED);
    }
    return null;
  }

  static Bytes sum(Bytes key, Bytes value, long delta) {
    return decimal(new Edit.Increment(delta).addTo(key, value));
  }

  static Bytes decimal(long number) {
    return Bytes.utf8(Long.toString(number));
  }
}
