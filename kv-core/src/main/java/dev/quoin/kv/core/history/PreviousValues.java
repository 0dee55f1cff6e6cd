package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.internal.Share;
import org.jspecify.annotations.Nullable;

/**
 * Limits the previous values that one engine write collects for watches. A few kilobytes of
 * deletions can replace more data than the heap holds, and no history could keep it. Not
 * thread-safe.
 */
public final class PreviousValues {
  private long deletedBytes;

  /** Counted separately, so that a large deletion does not fail a watch at the next update. */
  private long updatedBytes;

  /**
   * Returns a change with its previous value, unless the write has collected too much already. A
   * deletion then does without. An update would look like a creation, so its value stays unknown.
   *
   * @param previous null if the key was absent
   */
  public StoredChange addTo(StoredChange change, @Nullable Bytes previous) {
    if (previous == null) {
      return change.replacing(null);
    }
    long limit = Math.max(HistoryBudget.defaultLimitBytes(), Share.PREVIOUS_VALUES.ofHeap());
    if (change.changed().value() == null) {
      boolean fits = deletedBytes < limit;
      deletedBytes += previous.length();
      return change.replacing(fits ? previous : null);
    }
    boolean fits = updatedBytes < limit;
    updatedBytes += previous.length();
    return fits ? change.replacing(previous) : change;
  }
}
