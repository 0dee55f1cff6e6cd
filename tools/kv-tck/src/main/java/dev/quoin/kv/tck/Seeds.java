package dev.quoin.kv.tck;

import dev.quoin.kv.tck.internal.FailureHints;
import java.util.concurrent.ThreadLocalRandom;

/** Provides seeds and round counts for randomized tests. */
public final class Seeds {
  private Seeds() {}

  /** Returns {@code -Dquoin.tck.seed} or else a random seed, and prints it with this label. */
  public static long next(String what) {
    long seed = Long.getLong("quoin.tck.seed", ThreadLocalRandom.current().nextLong());
    String hint = what + ": repeat with -Dquoin.tck.seed=" + seed;
    System.out.println("[tck] " + hint);
    FailureHints.recordSeed(hint);
    return seed;
  }

  /**
   * Returns the number of rounds for a randomized test: {@code -Dquoin.tck.rounds} if it is set,
   * otherwise {@code usual} times {@code -Dquoin.tck.scale} (default 1), rounded down but at least
   * one.
   */
  public static int rounds(int usual) {
    return rounds("quoin.tck.rounds", usual);
  }

  /** Like {@link #rounds(int)}, but reads {@code property} instead of {@code quoin.tck.rounds}. */
  public static int rounds(String property, int usual) {
    String scale = System.getProperty("quoin.tck.scale", "1");
    if (!scale.matches("\\d*\\.?\\d+")) {
      throw new IllegalArgumentException(
          "quoin.tck.scale: " + scale + " (expected: a factor such as 0.2 or 10)");
    }
    return Integer.getInteger(property, Math.max(1, (int) (usual * Double.parseDouble(scale))));
  }
}
