package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The unique values that some noted rows had when they were read. It only names candidates, whose
 * rows decide. One thread fills it before it is shared.
 */
final class NotedValues {
  private final Map<Bytes, List<Bytes>> idsByEntry = new HashMap<>();
  private final @Nullable NotedValues earlier;
  private int rows;
  private boolean isPartial;
  private boolean hasUndecodableRow;
  private Bytes lastId = Bytes.EMPTY;

  /** Creates a set that also includes {@code earlier}, if that is not null. */
  NotedValues(@Nullable NotedValues earlier) {
    this.earlier = earlier;
  }

  /** Adds a row, in ascending order. It keeps the values of as many rows as a lookup would read. */
  <V> void add(Indexer<V> indexer, StoredRow<V> row) {
    lastId = row.id;
    hasUndecodableRow |= row.isUndecodable();
    if (rows < IndexSearch.MAX_NOTES) {
      rows++;
      indexer.forEachUniqueEntry(
          row, key -> idsByEntry.computeIfAbsent(key, first -> new ArrayList<>(1)).add(row.id));
    }
  }

  /** Records that there were too many rows to read. */
  void markPartial() {
    isPartial = true;
  }

  boolean isPartial() {
    return isPartial;
  }

  boolean hasUndecodableRow() {
    return hasUndecodableRow || (earlier != null && earlier.hasUndecodableRow);
  }

  int rows() {
    return rows;
  }

  Bytes lastId() {
    return lastId;
  }

  /** Returns the IDs of the rows that may have the value of an entry. */
  List<Bytes> candidates(Bytes entry) {
    List<Bytes> ids = new ArrayList<>(idsByEntry.getOrDefault(entry, List.of()));
    if (earlier != null) {
      ids.addAll(earlier.candidates(entry));
    }
    return ids;
  }
}
