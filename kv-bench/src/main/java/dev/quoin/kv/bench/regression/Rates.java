package dev.quoin.kv.bench.regression;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The rates of both builds at one load, in pairs that were measured right after each other. */
final class Rates {
  /** Student's t for a two-sided interval of 95 %, from one degree of freedom on. */
  private static final double[] STUDENT = {
    12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23
  };

  private static final int LEAST_LOST = 5;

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

  private double geometricMean(ToDoubleFunction<Pair> figure) {
    return Math.exp(pairs.stream().mapToDouble(figure).map(Math::log).average().orElseThrow());
  }

  /** Returns the factor by which the true ratio may differ either way. Needs two pairs. */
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
   * Returns whether the current build loses more than this share: even at the interval's best, or
   * in all but one of many pairs, as a single stall makes the interval very wide.
   */
  boolean isSlower(double tolerance) {
    long lost = pairs.stream().filter(pair -> pair.ratio() < 1 - tolerance).count();
    return ratio() * noise() < 1 - tolerance || lost >= Math.max(LEAST_LOST, pairs.size() - 1);
  }

  boolean isFaster() {
    return ratio() / noise() > 1;
  }
}
