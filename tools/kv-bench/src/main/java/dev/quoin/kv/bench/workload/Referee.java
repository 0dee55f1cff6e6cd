package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.run.Turns;
import java.io.IOException;

/** Decides when a contender runs a workload that it shares with others in {@link Turns}. */
@FunctionalInterface
public interface Referee {
  /** Lets a contender without rivals run at once. */
  Referee ALONE = (_, seconds, taker) -> taker.take(seconds);

  /** Gives the taker turns that add up to {@code seconds}, and returns after the last. */
  void giveTurns(Row row, double seconds, Turns.Taker taker)
      throws IOException, InterruptedException;
}
