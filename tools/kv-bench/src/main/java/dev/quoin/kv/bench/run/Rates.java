package dev.quoin.kv.bench.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Pairs of measurements, each taken under the same conditions, and the ratio that they show. */
public final class Rates {
  /** Student's t for a two-sided 95 % confidence interval, from one degree of freedom up. */
  private static final double[] STUDENT = {
    12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23
  };

  private static final int MIN_SLOWER_PAIRS = 5;

  private record Pair(double baseline, double measured) {
    double ratio() {
      return measured / baseline;
    }
  }

  private final List<Pair> pairs = new ArrayList<>();

  /** Pairs the results that have the same round, and that both have the metric. */
  public static Rates of(List<Result> baseline, List<Result> measured, Metric metric) {
    Rates rates = new Rates();
    for (Result base : baseline) {
      for (Result other : measured) {
        if (base.round() == other.round() && base.get(metric) > 0 && other.get(metric) > 0) {
          rates.add(base.get(metric), other.get(metric));
        }
      }
    }
    return rates;
  }

  public void add(double baseline, double measured) {
    pairs.add(new Pair(baseline, measured));
  }

  public double baseline() {
    return geometricMean(Pair::baseline);
  }

  public double measured() {
    return geometricMean(Pair::measured);
  }

  /** Returns {@link #measured} relative to {@link #baseline}, or NaN without any pair. */
  public double ratio() {
    return geometricMean(Pair::ratio);
  }

  private double geometricMean(ToDoubleFunction<Pair> metric) {
    return Math.exp(pairs.stream().mapToDouble(metric).map(Math::log).average().orElse(Double.NaN));
  }

  /**
   * Returns the factor by which the true ratio may differ from {@link #ratio} in either direction,
   * at 95 % confidence, or NaN with fewer than two pairs or with a measurement of 0.
   */
  public double noise() {
    int freedom = pairs.size() - 1;
    if (freedom < 1) {
      return Double.NaN;
    }
    double mean = ratio();
    double squares =
        pairs.stream().mapToDouble(pair -> Math.pow(Math.log(pair.ratio() / mean), 2)).sum();
    return Math.exp(
        STUDENT[Math.min(freedom, STUDENT.length) - 1]
            * Math.sqrt(squares / freedom / pairs.size()));
  }

  /** Returns the lower end of the ratio's range. */
  public double low() {
    return ratio() / noise();
  }

  /** Returns the upper end of the ratio's range. */
  public double high() {
    return ratio() * noise();
  }

  /**
   * Returns whether the measured rate is lower by more than the fraction {@code tolerance}. This
   * holds if the whole confidence interval shows such a loss, or if at least five pairs and all but
   * one do. The second test is needed because a single stall makes the interval very wide.
   */
  public boolean isSlower(double tolerance) {
    long lost = pairs.stream().filter(pair -> pair.ratio() < 1 - tolerance).count();
    return high() < 1 - tolerance || lost >= Math.max(MIN_SLOWER_PAIRS, pairs.size() - 1);
  }

  public boolean isFaster() {
    return low() > 1;
  }
}
