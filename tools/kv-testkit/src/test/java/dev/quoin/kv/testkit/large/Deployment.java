package dev.quoin.kv.testkit.large;

import dev.quoin.kv.Kv;
import java.util.List;
import java.util.SplittableRandom;

/** A running store, as the search sees it. */
interface Deployment {
  /** The live heap of one JVM, and the budget that it must stay within. */
  record Heap(long liveBytes, long budgetBytes) {
    boolean isWithinBudget() {
      return liveBytes <= budgetBytes;
    }

    @Override
    public String toString() {
      return "%s of %s MiB".formatted(liveBytes / World.MIB, budgetBytes / World.MIB);
    }
  }

  /** Returns the long-lived client or the embedded store, which a restart may replace. */
  Kv kv();

  /** Opens another client, which the caller must close. An embedded store has none. */
  Kv connect();

  /** Collects the garbage of each running JVM, and measures its heap. */
  List<Heap> heaps();

  /** Restarts the store or one node, and runs {@code meanwhile} if a majority remains. */
  void restart(SplittableRandom random, Runnable meanwhile);

  /** Writes a class histogram to the output of each JVM. */
  void printHistograms();
}
