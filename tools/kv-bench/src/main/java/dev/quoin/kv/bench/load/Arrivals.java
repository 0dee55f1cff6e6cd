package dev.quoin.kv.bench.load;

import java.util.Random;

/**
 * Generates request arrival times as a Poisson process, which models many independent clients. The
 * sequence is determined by the seed.
 */
public final class Arrivals {
  private final double pauseNanos;
  private final Random random;
  private double at;

  public Arrivals(double perSecond, long seed) {
    this.pauseNanos = 1e9 / perSecond;
    this.random = new Random(seed);
  }

  /** Returns the arrival time of the next request, in nanoseconds since the start. */
  public long next() {
    at -= Math.log(1 - random.nextDouble()) * pauseNanos;
    return (long) at;
  }
}
