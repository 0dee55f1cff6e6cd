package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A sorted index of changed keys, so that each waiting watch need not examine every change. */
final class ChangedKeys {
  private final Map<Integer, NavigableSet<Bytes>> byKeyspace = new HashMap<>();

  ChangedKeys(Collection<ChangeBlock> blocks) {
    for (ChangeBlock block : blocks) {
      for (StoredChange change : block.changes()) {
        byKeyspace
            .computeIfAbsent(change.keyspace(), none -> new TreeSet<>())
            .add(change.changed().key());
      }
    }
  }

  boolean anyIn(int keyspace, KeyRange range) {
    NavigableSet<Bytes> keys = byKeyspace.get(keyspace);
    Bytes first =
        keys == null ? null : keys.ceiling(range.from() == null ? Bytes.EMPTY : range.from());
    Bytes end = range.to();
    return first != null && (end == null || first.compareTo(end) < 0);
  }
}
