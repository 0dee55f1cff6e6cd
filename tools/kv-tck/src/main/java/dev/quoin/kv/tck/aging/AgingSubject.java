package dev.quoin.kv.tck.aging;

import java.io.IOException;
import java.time.Duration;

/** A running store with its {@link AgingWorkload}. A violation is an {@link AssertionError}. */
public interface AgingSubject {
  /** Writes the unchanging data. */
  void load() throws IOException, InterruptedException;

  /** Runs the steps from {@code from}, inclusive, to {@code to}, exclusive. */
  Timing run(long from, long to) throws IOException, InterruptedException;

  /** Pauses, measures the footprint, and checks the contents after this number of steps. */
  Footprint inspect(long steps) throws IOException, InterruptedException;

  /** Kills the store as {@code kill -9} does, and returns how long it took to open again. */
  Duration crash() throws IOException, InterruptedException;

  /** Makes the final checks, after which the store is not used again. */
  default void finish() throws IOException, InterruptedException {}
}
