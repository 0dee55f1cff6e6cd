package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of log entries in order, for watches. A change has the same position on
 * every replica, however the replica batches entries. Not thread-safe.
 */
final class EntryChanges {
  private final boolean keepsPrevious;
  private List<StoredChange> changes = new ArrayList<>();
  private long index;
  private int offset;

  EntryChanges(boolean keepsPrevious) {
    this.keepsPrevious = keepsPrevious;
  }

  void begin(long entry) {
    index = entry;
    offset = 0;
  }

  boolean keepsPrevious() {
    return keepsPrevious;
  }

  /** Skips the position of a deletion that had no effect. */
  void skip() {
    offset++;
  }

  /** Records a put, or a deletion if {@code value} is null. */
  void add(
      int keyspace,
      Bytes key,
      @Nullable Bytes value,
      ValueHeader header,
      @Nullable StoredEntry previous) {
    Bytes before = previous == null ? null : previous.value();
    changes.add(StoredChange.of(index, offset++, keyspace, key, value, header, before));
  }

  /** Marks the last change as an expiry. */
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
