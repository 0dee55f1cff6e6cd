package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Estimates whether a short pipeline writes the same keys as others that are in flight. As
 * transactions, such pipelines would commit one at a time, whereas their single commands share log
 * entries. Thread-safe.
 *
 * <p>Each slot remembers only its latest use, so a use that never ends misleads once at most.
 */
public final class BusyKeys {
  /** From this length on, a transaction is as fast as single commands even on busy keys. */
  private static final int MAX_KEYS = 32;

  private static final int SLOTS = 4096;

  private record Mark(int hash, Use use) {}

  private final AtomicReferenceArray<@Nullable Mark> marks = new AtomicReferenceArray<>(SLOTS);

  /** One pipeline's use of its keys. */
  public static final class Use {
    private boolean isContended;
    private volatile boolean hasEnded;

    private Use() {}

    /** Returns whether other pipelines were using at least a third of the keys. */
    public boolean isContended() {
      return isContended;
    }

    public void end() {
      hasEnded = true;
    }
  }

  public Use begin(List<Bytes> keys) {
    Use use = new Use();
    if (keys.size() <= MAX_KEYS) {
      int busy = 0;
      for (Bytes key : keys) {
        int hash = key.hashCode();
        Mark last = marks.getAndSet(Math.floorMod(hash, SLOTS), new Mark(hash, use));
        if (last != null && last.hash == hash && last.use != use && !last.use.hasEnded) {
          busy++;
        }
      }
      use.isContended = busy > 0 && 3 * busy >= keys.size();
    }
    return use;
  }
}
