package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ExpiryIndex;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the {@link ExpiryIndex} whether some keyspaces have an entry that expires in a
 * period, without reading those keyspaces.
 *
 * <p>The time of a record is an expiry rounded up to a multiple of an unknown power of two. So the
 * search visits the records within the period, and those at the few later times to which its end
 * may have been rounded. For a period that ends at 21, these are 22, 24, 32, 64 and so on.
 */
public final class ExpirySearch {
  /** The number of records after which the search gives up. */
  private static final int MAX_RECORDS = 64;

  private ExpirySearch() {}

  /**
   * Returns false only if no entry or lease ends after {@code fromMillis} and by {@code toMillis}.
   *
   * @param readers the keyspaces and the index, if they have tables, by number and in one state
   */
  public static boolean mayExpireBetween(
      Map<Integer, KeyspaceReader> readers, long fromMillis, long toMillis) {
    KeyspaceReader index = readers.get(ExpiryIndex.KEYSPACE);
    if (index == null || toMillis <= fromMillis) {
      return false;
    }
    Bytes position = ExpiryIndex.bound(fromMillis + 1);
    for (int visited = 0; visited < MAX_RECORDS; visited++) {
      Bytes record = index.first(new KeyRange(position, null));
      if (record == null || !ExpiryIndex.isTimed(record)) {
        return false;
      }
      long time = ExpiryIndex.notBefore(record);
      if (time > toMillis && !ExpiryIndex.isRoundedFrom(record, toMillis)) {
        position = ExpiryIndex.bound(firstRoundingAfter(time, toMillis));
        continue;
      }
      ExpiryIndex.Place place =
          ExpiryIndex.place(record, Objects.requireNonNull(index.stored(record)).value());
      KeyspaceReader reader = readers.get(place.keyspace());
      if (reader == null) {
        position = ExpiryIndex.bound(time, place.keyspace() + 1);
        continue;
      }
      long end = endMillis(place, reader.stored(place.key()), readers.keySet());
      if (end > fromMillis && end <= toMillis) {
        return true;
      }
      position = KeyRange.after(record);
    }
    return true;
  }

  /** Returns the first time after {@code time} to which {@code millis} can be rounded up. */
  private static long firstRoundingAfter(long time, long millis) {
    long rounded = millis;
    // An overflow gives a bound behind all timed records.
    while (rounded > 0 && rounded <= time) {
      rounded += Long.lowestOneBit(rounded);
    }
    return rounded;
  }

  /** Returns the end of an entry or of a lease in one of the keyspaces, or else 0 or less. */
  private static long endMillis(
      ExpiryIndex.Place place, @Nullable StoredEntry stored, Set<Integer> keyspaces) {
    if (stored == null) {
      return 0;
    } else if (place.keyspace() != ExpiryIndex.KEYSPACE) {
      return stored.header().expiresAtMillis();
    }
    return keyspaces.contains(LeaseIndex.keyspaceOf(place.key()))
        ? LeaseIndex.endMillis(stored)
        : 0;
  }
}
