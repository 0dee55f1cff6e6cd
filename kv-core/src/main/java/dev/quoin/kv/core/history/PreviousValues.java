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

  private long bytes;

  /** Returns a previous value, or null if the write has collected too much already. */
  public @Nullable Bytes keep(@Nullable Bytes previous) {
    if (previous == null
        || bytes >= Math.max(HistoryBudget.defaultLimitBytes(), Share.PREVIOUS_VALUES.ofHeap())) {
      return null;
    }
    bytes += previous.length();
    return previous;
  }
}
