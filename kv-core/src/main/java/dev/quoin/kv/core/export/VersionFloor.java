package dev.quoin.kv.core.export;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.RandomSource;

/**
 * What a restore knows of the versions that were issued outside its image. Clients may hold those,
 * so the restored store must issue greater ones.
 *
 * @param index the highest version index that any backup has seen
 * @param earlierRestores the number of stores that were restored since, and may have been used
 */
@Internal
public record VersionFloor(long index, long earlierRestores) {
  public static final VersionFloor NONE = new VersionFloor(0, 0);

  /** The versions that are left to the original store, and to each of the first restored ones. */
  private static final long GAP = 1L << 32;

  /** Indexes have 43 bits, so a backup that seeds many stores must leave less to the later ones. */
  private static final int RESTORES_WITH_FULL_GAP = 32;

  private static final long SMALL_GAP = 1L << 24;

  /**
   * Returns whether an index is too close below a store's current one for a restore to lie between.
   */
  public static boolean isOfSameStore(long earlier, long current) {
    return earlier <= current && current - earlier < GAP / 16;
  }

  /** Returns how many versions to skip. A random part sets apart restores that were not counted. */
  long gap(RandomSource random) {
    long full = Math.min(earlierRestores, RESTORES_WITH_FULL_GAP);
    long taken = 2 * (full * GAP + (earlierRestores - full) * SMALL_GAP);
    return GAP
        + taken
        + Math.floorMod(random.nextLong(), full < RESTORES_WITH_FULL_GAP ? GAP : SMALL_GAP);
  }
}
