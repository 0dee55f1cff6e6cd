package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.ApplyQueue.Committed;
import java.util.ArrayList;
import java.util.List;

/**
 * Committed entries that could not be applied because the disk is full. They are retried after a
 * pause, never skipped. Confined to the apply thread, except for {@link #isEmpty}.
 */
final class StalledEntries {
  private static final long PAUSE_NANOS = 500_000_000;

  private volatile List<Committed> stalled = List.of();
  private long untilNanos;

  /**
   * Returns whether a failure means that the disk is full. The engine's applied index, which is
   * part of each batch, shows whether the batch was written nonetheless.
   */
  static boolean isDiskFull(Throwable failure) {
    return failure instanceof KvException known && known.code() == ErrorCode.NO_SPACE;
  }

  boolean isEmpty() {
    return stalled.isEmpty();
  }

  void stall(List<Committed> entries, long nowNanos) {
    stalled = entries;
    untilNanos = nowNanos + PAUSE_NANOS;
  }

  /** Fails the commands of all entries as IN_DOUBT, and keeps the entries. */
  void failCallers(KvException why) {
    List<Committed> entries = stalled;
    stalled = entries.stream().map(it -> new Committed(it.index(), it.payload(), null)).toList();
    for (Committed entry : entries) {
      if (entry.local() != null) {
        entry.local().inDoubt(why);
      }
    }
  }

  boolean isDue(long nowNanos) {
    return nowNanos - untilNanos >= 0;
  }

  /**
   * Removes all entries and returns those from {@code index} on. Earlier entries were written after
   * all, but their results are lost, so their commands fail as IN_DOUBT.
   */
  List<Committed> takeFrom(long index) {
    List<Committed> left = new ArrayList<>();
    for (Committed entry : stalled) {
      if (entry.index() >= index) {
        left.add(entry);
      } else if (entry.local() != null) {
        entry.local().applied(List.of());
      }
    }
    stalled = List.of();
    return left;
  }
}
