package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What log entries change, in order, for those who watch. The places of changes within an entry are
 * the same on all replicas, however they put entries together. For one thread.
 */
final class EntryChanges {
  private final boolean keepsPrevious;
  private List<StoredChange> changes = new ArrayList<>();
  private long index;
  private int place;

  EntryChanges(boolean keepsPrevious) {
    this.keepsPrevious = keepsPrevious;
  }

  /** Begins an entry. */
  void begin(long entry) {
    index = entry;
    place = 0;
  }

  boolean keepsPrevious() {
    return keepsPrevious;
  }

  void put(
      int keyspace, Bytes key, Bytes value, ValueHeader header, @Nullable StoredEntry previous) {
    add(keyspace, key, value, header, previous);
  }

  void remove(int keyspace, Bytes key, ValueHeader stamp, @Nullable StoredEntry previous) {
    add(keyspace, key, null, stamp, previous);
  }

  /** Leaves the place of a change that is none. */
  void skip() {
    place++;
  }

  private void add(
      int keyspace,
      Bytes key,
      @Nullable Bytes value,
      ValueHeader header,
      @Nullable StoredEntry previous) {
    Bytes before = previous == null ? null : previous.value();
    changes.add(StoredChange.of(index, place++, keyspace, key, value, header, before));
  }

  /** Says of the last change that it was because the entry's time was up. */
  void expired(StoredEntry entry) {
    StoredChange removal = changes.remove(changes.size() - 1);
    changes.add(removal.expired(keepsPrevious ? entry.value() : null));
  }

  /** Returns the changes since the last call. */
  List<StoredChange> take() {
    List<StoredChange> taken = changes;
    changes = new ArrayList<>();
    return taken;
  }
}
