package dev.quoin.kv.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain IndexList lists of indexes} that were last read through one {@code Kv}. An
 * application may create a table object for every call, which starts from this guess instead of
 * reading the list. Thread-safe.
 */
final class KnownLists {
  static final int MAX_TABLES = 4_096;

  /** Enough for a pool of threads whose transactions each read a row and then write it. */
  private static final int MAX_PREFETCHES = 64;

  private record Key(String keyspace, Bytes listKey) {}

  /** The least recently used list is first. */
  @GuardedBy("this")
  private final Map<Key, Entry> lists = new LinkedHashMap<>(16, 0.75f, true);

  /** How many reads may fetch each of the {@link #lists} with their row; never 0. */
  @GuardedBy("this")
  private final Map<Key, Integer> prefetches = new HashMap<>();

  synchronized @Nullable Entry get(String keyspace, Bytes listKey) {
    return lists.get(new Key(keyspace, listKey));
  }

  /** Remembers a committed list, or forgets the table for null. */
  synchronized void set(String keyspace, Bytes listKey, @Nullable Entry list) {
    Key key = new Key(keyspace, listKey);
    if (list == null) {
      forget(key);
      return;
    }
    // The entry may be a view of a whole response.
    lists.put(key, new Entry(listKey, Bytes.copyOf(list.value().asByteBuffer()), list.version()));
    if (lists.size() > MAX_TABLES) {
      forget(lists.keySet().iterator().next());
    }
  }

  @GuardedBy("this")
  private void forget(Key key) {
    lists.remove(key);
    prefetches.remove(key);
  }

  /**
   * Records that a transaction has written a table, which lets one later read in a transaction
   * fetch the list with its row. That saves a request if a write follows, and otherwise makes the
   * read slower. Transactions that only read thus pay at most once for each write.
   */
  synchronized void allowPrefetch(String keyspace, Bytes listKey) {
    Key key = new Key(keyspace, listKey);
    if (lists.containsKey(key)) {
      prefetches.merge(key, 1, (left, one) -> Math.min(left + one, MAX_PREFETCHES));
    }
  }

  /** Uses up one {@link #allowPrefetch}, or returns false if none is left. */
  synchronized boolean tryPrefetch(String keyspace, Bytes listKey) {
    Key key = new Key(keyspace, listKey);
    Integer left = prefetches.remove(key);
    if (left != null && left > 1) {
      prefetches.put(key, left - 1);
    }
    return left != null;
  }
}
