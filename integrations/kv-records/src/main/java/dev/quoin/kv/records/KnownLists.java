package dev.quoin.kv.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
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

  private record Key(String keyspace, Bytes listKey) {}

  /** The least recently used list is first. */
  @GuardedBy("this")
  private final Map<Key, Entry> lists = new LinkedHashMap<>(16, 0.75f, true);

  synchronized @Nullable Entry get(String keyspace, Bytes listKey) {
    return lists.get(new Key(keyspace, listKey));
  }

  /** Remembers a committed list, or forgets the table for null. */
  synchronized void set(String keyspace, Bytes listKey, @Nullable Entry list) {
    Key key = new Key(keyspace, listKey);
    if (list == null) {
      lists.remove(key);
      return;
    }
    // The entry may be a view of a whole response.
    lists.put(key, new Entry(listKey, Bytes.copyOf(list.value().asByteBuffer()), list.version()));
    if (lists.size() > MAX_TABLES) {
      lists.remove(lists.keySet().iterator().next());
    }
  }
}
