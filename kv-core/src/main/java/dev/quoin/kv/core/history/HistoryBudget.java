package dev.quoin.kv.core.history;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory of a node's change histories. The largest history evicts its oldest
 * changes first, so groups that are rarely written keep theirs. Thread-safe.
 */
public final class HistoryBudget {
  private static final long MAX_BYTES = 256L << 20;
  private static final int SHARE_OF_HEAP = 16;

  /** An eviction frees 1/STEPS of the limit, since finding the largest history is costly. */
  private static final int STEPS = 1_024;

  private final long limitBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<ChangeHistory> histories = ConcurrentHashMap.newKeySet();

  public HistoryBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns a budget of the default size: 1/16 of the heap, and at most 256 MiB. */
  public static HistoryBudget defaults() {
    return new HistoryBudget(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));
  }

  void register(ChangeHistory history) {
    histories.add(history);
  }

  void unregister(ChangeHistory history) {
    histories.remove(history);
  }

  boolean hasRoom(long more) {
    return bytes.get() + more <= limitBytes;
  }

  void add(long more) {
    bytes.addAndGet(more);
  }

  /** Evicts from the largest histories until within the limit. Never call with a history locked. */
  void evictToLimit() {
    boolean evicted = true;
    while (evicted && bytes.get() > limitBytes) {
      evicted =
          histories.stream()
              .max(Comparator.comparingLong(ChangeHistory::bytes))
              .map(largest -> largest.evictOldest(limitBytes / STEPS))
              .orElse(false);
    }
  }
}
