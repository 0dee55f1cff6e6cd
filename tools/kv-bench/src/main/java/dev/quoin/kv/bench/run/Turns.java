package dev.quoin.kv.bench.run;

import java.io.IOException;
import java.util.List;

/**
 * Lets contenders take short turns, so that all of them meet the same changes in the machine's
 * speed. A different one goes first in each cycle, so that a steady drift favors none.
 */
public final class Turns {
  /** One of those who take turns. */
  @FunctionalInterface
  public interface Taker {
    /** Runs the load for about this long, and returns when it has ended. */
    void take(double seconds) throws IOException, InterruptedException;
  }

  private Turns() {}

  /** Gives each taker {@code cycles} turns of the given length. */
  public static void take(List<? extends Taker> takers, long cycles, double seconds)
      throws IOException, InterruptedException {
    for (long cycle = 0; cycle < cycles; cycle++) {
      for (int i = 0; i < takers.size(); i++) {
        takers.get(Math.floorMod(cycle + i, takers.size())).take(seconds);
      }
    }
  }
}
