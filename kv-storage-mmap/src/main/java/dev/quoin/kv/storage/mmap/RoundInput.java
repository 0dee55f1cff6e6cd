package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.internal.engine.PageCache;
import dev.quoin.kv.spi.internal.MachineMemory;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the input of a compaction round to what stays in memory. A round reads its victims in key
 * order, and so reads each page many times if it is evicted in between. But each round walks all
 * trees, and leaves sorted segments that overlap the others, so larger rounds are better otherwise.
 * Guarded by the compactor's step lock.
 */
final class RoundInput {
  /** The input that is always allowed: one segment of the default size. */
  static final long MIN_BYTES = 64 << 20;

  /** The part of the page cache that a round may fill, if the stores are larger than that cache. */
  private static final int CACHE_DIVISOR = 16;

  private static final int SMALL_ROUNDS_AFTER_EVICTION = 64;

  private int smallRoundsLeft;

  /**
   * Returns the victims for the next round. Those without live records are not read in key order.
   */
  List<Segment> limit(List<Segment> wanted) {
    if (bytesOf(wanted) <= MIN_BYTES) {
      return wanted;
    }
    long allowed =
        smallRoundsLeft > 0
            ? MIN_BYTES
            : PageCache.holdsAllStores()
                ? Long.MAX_VALUE
                : Math.max(MIN_BYTES, MachineMemory.cacheBytes() / CACHE_DIVISOR);
    smallRoundsLeft = Math.max(0, smallRoundsLeft - 1);
    List<Segment> chosen = new ArrayList<>();
    long bytes = 0;
    for (Segment segment : wanted) {
      long own = bytesOf(List.of(segment));
      if (bytes == 0 || own <= allowed - bytes) {
        chosen.add(segment);
        bytes += own;
      }
    }
    return chosen;
  }

  /** Records that a round has lost a part of its input from memory. */
  void wasEvicted() {
    smallRoundsLeft = SMALL_ROUNDS_AFTER_EVICTION;
  }

  /** Returns whether a round with these victims would be replaced by a smaller one. */
  static boolean canShrink(List<Segment> victims) {
    return bytesOf(victims) > 2 * MIN_BYTES
        && victims.stream().filter(victim -> victim.live() > 0).count() > 3;
  }

  private static long bytesOf(List<Segment> victims) {
    return victims.stream().mapToLong(victim -> victim.live() == 0 ? 0 : victim.limit()).sum();
  }
}
