package dev.quoin.kv.recipes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One listing of a {@link Mirror}, with the changes since. It holds an expired entry until the
 * mirror's thread removes it and calls the listener, and readers must skip it meanwhile.
 * Thread-safe.
 */
final class RangeCopy<K, V> {
  private final LongSupplier storeMillis;
  private final NavigableMap<Bytes, MirroredEntry<K, V>> items = new ConcurrentSkipListMap<>();

  @GuardedBy("this")
  private final NavigableSet<MirroredEntry<K, V>> expiring =
      new TreeSet<>(
          Comparator.<MirroredEntry<K, V>>comparingLong(MirroredEntry::expiresAtMillis)
              .thenComparing(item -> item.raw().key()));

  RangeCopy(LongSupplier storeMillis) {
    this.storeMillis = storeMillis;
  }

  @Nullable MirroredEntry<K, V> get(Bytes key) {
    return items.get(key);
  }

  /** Returns a view of all entries, in the order of their keys. */
  Collection<MirroredEntry<K, V>> all() {
    return items.values();
  }

  boolean isLive(MirroredEntry<K, V> item) {
    return item.expiresAtMillis() == 0 || item.expiresAtMillis() > storeMillis.getAsLong();
  }

  synchronized int liveCount() {
    int count = items.size();
    for (MirroredEntry<K, V> item : expiring) {
      if (isLive(item)) {
        break;
      }
      count--;
    }
    return count;
  }

  synchronized void put(MirroredEntry<K, V> item) {
    forgetExpiry(items.put(item.raw().key(), item));
    if (item.expiresAtMillis() != 0) {
      expiring.add(item);
    }
  }

  synchronized void remove(Bytes key) {
    forgetExpiry(items.remove(key));
  }

  @GuardedBy("this")
  private void forgetExpiry(@Nullable MirroredEntry<K, V> item) {
    if (item != null && item.expiresAtMillis() != 0) {
      expiring.remove(item);
    }
  }

  /** Removes and returns the entry that expired first, or returns null if none has expired. */
  synchronized @Nullable MirroredEntry<K, V> pollExpired() {
    if (expiring.isEmpty() || isLive(expiring.first())) {
      return null;
    }
    return items.remove(expiring.removeFirst().raw().key());
  }
}
