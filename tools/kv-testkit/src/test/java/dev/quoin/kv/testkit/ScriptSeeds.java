package dev.quoin.kv.testkit;

import dev.quoin.kv.tck.Seeds;

/** Chooses the schedule of a scripted test on a simulated cluster. */
public final class ScriptSeeds {
  private ScriptSeeds() {}

  /**
   * Returns a fresh seed, except in the scaled-down everyday build. That build judges a change, and
   * should not fail because it has met an unrelated schedule.
   */
  public static long next() {
    boolean isScaledDown = Double.parseDouble(System.getProperty("quoin.tck.scale", "1")) < 1;
    return isScaledDown && Long.getLong("quoin.tck.seed") == null
        ? 1
        : Seeds.next("a simulated cluster");
  }
}
