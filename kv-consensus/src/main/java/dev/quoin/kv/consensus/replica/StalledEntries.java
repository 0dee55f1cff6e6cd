package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.ApplyQueue.Committed;
import java.util.ArrayList;
import java.util.List;

/**
 * Committed entries for which the engine had no room. They are never passed over, but tried again
 * after a pause. For the thread that applies; {@link #isEmpty} is for any.
 */
final class StalledEntries {
  private static final long PAUSE_NANOS = 500_000_000;

  private volatile List<Committed> held = List.of();
  private long untilNanos;

  /**
   * Returns whether a failure says that there was no room. Whether anything was written all the
   * same is told by the index in the engine, which is part of the same batch.
   */
  static boolean isFull(Throwable failure) {
    return failure instanceof KvException known && known.code() == ErrorCode.NO_SPACE;
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  void hold(List<Committed> entries, long nowNanos) {
    held = entries;
    untilNanos = nowNanos + PAUSE_NANOS;
  }

  boolean isDue(long nowNanos) {
    return nowNanos - untilNanos >= 0;
  }

  /**
   * Lets go of them, and returns those from an index on: what is before was written after all, and
   * whoever waits for it is in doubt, as its results are gone.
   */
  List<Committed> takeFrom(long index) {
    List<Committed> left = new ArrayList<>();
    for (Committed entry : held) {
      if (entry.index() >= index) {
        left.add(entry);
      } else if (entry.local() != null) {
        entry.local().applied(List.of());
      }
    }
    held = List.of();
    return left;
  }
}
