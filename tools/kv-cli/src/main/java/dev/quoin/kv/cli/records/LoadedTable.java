package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.records.TableKeys;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a load has seen of one table in its file, and whether the file's indexes are complete.
 *
 * <p>A dump has a table's rows, its list and its entries, in the order of their keys. A file that
 * was sorted again, cut or joined to another says nothing about what its entries cover.
 */
final class LoadedTable {
  final TableKeys keys;
  final KeyRange rowKeys;

  /** The table's list of indexes in the file. */
  @Nullable Bytes list;

  /** Whether the load has looked at what the store has of the table. */
  boolean isInspected;

  /** Whether the store had the file's rows, and no others, when the file reached its list. */
  boolean isCopy;

  /** Whether the load has written to the table. */
  boolean isWritten;

  /** Whether the load has found a list in the store, or the table has been dropped under it. */
  boolean isInUse;

  long rows;

  /** The number of entries in each index that the file's list calls ready. */
  private final Map<KeyRange, Long> entries = new HashMap<>();

  private Bytes last = Bytes.EMPTY;
  private boolean isInOrder = true;

  /** The greatest key up to which the file has continued in order. */
  private Bytes reached = Bytes.EMPTY;

  LoadedTable(TableKeys keys) {
    this.keys = keys;
    this.rowKeys = keys.rows();
  }

  /** Records one of the table's keys. */
  void saw(Bytes key) {
    isInOrder &= key.compareTo(last) > 0;
    last = key;
    reached = key;
  }

  /** Records the key that follows one of the table's in the file. */
  void continuesWith(Bytes key) {
    reached = key.compareTo(reached) > 0 ? key : reached;
  }

  void sawList(Bytes value) {
    list = value;
    keys.readyEntries(value).forEach(range -> entries.put(range, 0L));
  }

  /** Returns whether the load can still take the file's indexes. */
  boolean takesIndexes() {
    return isInOrder && isCopy && !isInUse;
  }

  /** Returns whether a key is an entry of an index that the load takes, and counts it. */
  boolean takes(Bytes key) {
    for (Map.Entry<KeyRange, Long> index : entries.entrySet()) {
      if (takesIndexes() && index.getKey().contains(key)) {
        index.setValue(index.getValue() + 1);
        return true;
      }
    }
    return false;
  }

  /** A file that ends within an index may have been cut, unless every row has an entry. */
  boolean isComplete(KeyRange index) {
    Bytes end = index.to();
    return takesIndexes()
        && ((end != null && reached.compareTo(end) >= 0)
            || entries.getOrDefault(index, -1L) == rows);
  }
}
