package dev.quoin.kv.bench.regression;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The throughput of both builds under one load, as pairs of back-to-back measurements. */
final class Rates {
  /** Student's t for a two-sided 95 % confidence interval, from one degree of freedom up. */
  private static final double[] STUDENT = {
    12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23
  };

  private static final int MIN_SLOWER_PAIRS = 5;

  private record Pair(double released, double current) {
    double ratio() {
      return current / released;
    }
  }

  private final List<Pair> pairs = new ArrayList<>();

  void add(double released, double current) {
    pairs.add(new Pair(released, current));
  }

  double released() {
    return geometricMean(Pair::released);
  }

  double current() {
    return geometricMean(Pair::current);
  }

  double ratio() {
    return geometricMean(Pair::ratio);
  }

  private double geometricMean(ToDoubleFunction<Pair> metric) {
    return Math.exp(pairs.stream().mapToDouble(metric).map(Math::log).average().orElseThrow());
  }

  /**
   * Returns the factor by which the true ratio may differ from {@link #ratio} in either direction,
   * at 95 % confidence. Requires at least two pairs.
   */
  double noise() {
    double mean = ratio();
    double squares =
        pairs.stream().mapToDouble(pair -> Math.pow(Math.log(pair.ratio() / mean), 2)).sum();
    int freedom = pairs.size() - 1;
    return Math.exp(
        STUDENT[Math.min(freedom, STUDENT.length) - 1]
            * Math.sqrt(squares / freedom / pairs.size()));
  }

  /**
   * Returns whether the current build is slower by more than the fraction {@code tolerance}. This
   * holds if the whole confidence interval shows such a loss, or if at least five pairs and all but
   * one do. The second test is needed because a single stall makes the interval very wide.
   */
  boolean isSlower(double tolerance) {
    long lost = pairs.stream().filter(pair -> pair.ratio() < 1 - tolerance).count();
    return ratio() * noise() < 1 - tolerance
        || lost >= Math.max(MIN_SLOWER_PAIRS, pairs.size() - 1);
  }

  boolean isFaster() {
    return ratio() / noise() > 1;
  }
}
