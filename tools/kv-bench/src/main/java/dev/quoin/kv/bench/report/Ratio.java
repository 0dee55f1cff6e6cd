package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import org.jspecify.annotations.Nullable;

/**
 * One result relative to another from the same run.
 *
 * @param name the two results that are compared, as "a / b"
 * @param value the quotient, or NaN if either result is missing
 * @param detail the two values with their unit, or an empty string
 * @param bar the ratio's entry in the deprecated JSON field "bars", if it has one
 */
public record Ratio(String name, double value, String detail, @Nullable Bar bar) {
  /** The result of a threshold. Scripts may match the label and verdict, so do not reword them. */
  public record Bar(String what, String verdict, double found) {}

  public Ratio(String name, double value, String detail) {
    this(name, value, detail, null);
  }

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

  /** Returns this ratio with a bar that passes at or above the threshold. */
  public Ratio atLeast(double threshold, String what) {
    return withBar(what, value >= threshold ? "PASS" : "MISS");
  }

  /** Returns this ratio with a bar that passes at or below the threshold. */
  public Ratio atMost(double threshold, String what) {
    return withBar(what, value <= threshold ? "PASS" : "MISS");
  }

  /** Returns this ratio with a bar that the caller has evaluated. */
  public Ratio withBar(String what, String verdict) {
    return new Ratio(name, value, detail, new Bar(what, verdict, value));
  }
}
