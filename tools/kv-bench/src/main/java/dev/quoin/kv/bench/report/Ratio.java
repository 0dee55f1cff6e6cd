package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;

/**
 * One result relative to another from the same run.
 *
 * @param name the two results that are compared, as "a / b"
 * @param value the quotient, or NaN if either result is missing
 * @param detail the two values with their unit, or an empty string
 */
public record Ratio(String name, double value, String detail) {

  /** Returns the ratio of a metric of two results: their throughput, or a time in microseconds. */
  public static Ratio of(String name, Metric metric, Result first, Result second) {
    double a = first.get(metric);
    double b = second.get(metric);
    return metric == Metric.RATE
        ? new Ratio(name, a / b, Numbers.count(a) + " / " + Numbers.count(b) + " ops/s")
        : ofMicros(name, a, b);
  }

  /** Returns the ratio of two times in microseconds. */
  public static Ratio ofMicros(String name, double a, double b) {
    return new Ratio(name, a / b, Numbers.digits(a) + " / " + Numbers.digits(b) + " µs");
  }
}
