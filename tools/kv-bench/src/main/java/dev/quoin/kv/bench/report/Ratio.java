package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;

/**
 * One result relative to another from the same run, paired round by round.
 *
 * @param name the two results that are compared, as "a / b"
 * @param detail the two values with their unit, or an empty string
 */
public record Ratio(String name, Rates rates, String detail) {

  /**
   * Returns the ratio of a metric: a throughput, or a time in microseconds.
   *
   * @param first a median of {@code rounds}, like {@code second}
   */
  public static Ratio of(String name, Metric metric, Rounds rounds, Result first, Result second) {
    return of(name, metric, Rates.of(rounds.behind(second), rounds.behind(first), metric));
  }

  public static Ratio of(String name, Metric metric, Rates rates) {
    return new Ratio(
        name,
        rates,
        "%s / %s %s"
            .formatted(
                Numbers.of(metric, rates.measured()),
                Numbers.of(metric, rates.baseline()),
                metric == Metric.RATE ? "ops/s" : "µs"));
  }

  /** Returns the quotient, or NaN if either result is missing. */
  public double value() {
    return rates.ratio();
  }
}
