package dev.quoin.kv.bench.workload;

import java.util.random.RandomGenerator;

/**
 * Draws ranks with Zipf's distribution and YCSB's exponent, so that rank 0 is the most frequent
 * (Gray et al., "Quickly Generating Billion-Record Synthetic Databases", 1994). YCSB's own
 * generator takes no seed. Thread-safe.
 */
final class Zipfian {
  private static final double THETA = 0.99;
  private static final double ZETA_OF_TWO = 1 + Math.pow(0.5, THETA);

  private final long count;
  private final double zeta;
  private final double eta;

  Zipfian(long count) {
    double sum = 0;
    for (long rank = 1; rank <= count; rank++) {
      sum += Math.pow((double) rank, -THETA);
    }
    this.count = count;
    this.zeta = sum;
    this.eta = (1 - Math.pow(2.0 / (double) count, 1 - THETA)) / (1 - ZETA_OF_TWO / sum);
  }

  /** Returns a rank below the count. */
  long next(RandomGenerator random) {
    double u = random.nextDouble();
    if (u * zeta < ZETA_OF_TWO) {
      return u * zeta < 1 ? 0 : 1;
    }
    long rank = (long) ((double) count * Math.pow(eta * u - eta + 1, 1 / (1 - THETA)));
    return Math.min(rank, count - 1);
  }
}
