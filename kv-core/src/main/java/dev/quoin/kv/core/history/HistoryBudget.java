package dev.quoin.kv.core.history;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds what all histories of a node take in memory. Whichever takes most lets go of its oldest
 * changes, so that groups that are written rarely keep theirs. Thread-safe.
 */
public final class HistoryBudget {
  private static final long MAX_BYTES = 256L << 20;
  private static final int SHARE_OF_HEAP = 16;

  /** Room is made in steps, as finding the longest history takes the lock of each. */
  private static final int STEPS = 1_024;

  private final long limitBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<ChangeHistory> histories = ConcurrentHashMap.newKeySet();

  /** Makes a budget of which nothing is used yet. */
  public HistoryBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns the usual one: a sixteenth of the heap, and 256 MiB at most. */
  public static HistoryBudget usual() {
    return new HistoryBudget(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));
  }

  void join(ChangeHistory history) {
    histories.add(history);
  }

  void leave(ChangeHistory history) {
    histories.remove(history);
  }

  boolean hasRoom(long more) {
    return bytes.get() + more <= limitBytes;
  }

  void add(long more) {
    bytes.addAndGet(more);
  }

  /** Has the longest histories forget until there is room; not for who holds one's lock. */
  void makeRoom() {
    boolean isShorter = true;
    while (isShorter && bytes.get() > limitBytes) {
      isShorter =
          histories.stream()
              .max(Comparator.comparingLong(ChangeHistory::bytes))
              .map(longest -> longest.forgetOldest(limitBytes / STEPS))
              .orElse(false);
    }
  }
}
