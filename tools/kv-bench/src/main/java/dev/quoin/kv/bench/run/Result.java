package dev.quoin.kv.bench.run;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One measurement of any benchmark, or the median of several.
 *
 * @param labels what was measured, as strings and integers
 * @param round the round, starting at 1, or 0 for a median
 * @param metrics the values; NaN values are dropped
 * @param problem the first error or the reason why nothing was measured, or null
 */
public record Result(
    Map<Label, Object> labels, int round, Map<Metric, Double> metrics, @Nullable String problem) {
  /** A result without labels and metrics. */
  public static final Result EMPTY = new Result(Map.of(), 0, Map.of(), null);

  public Result {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    Map<Metric, Double> measured = new TreeMap<>(metrics);
    measured.values().removeIf(value -> value.isNaN());
    metrics = Collections.unmodifiableMap(measured);
  }

  /** Returns the result of a run that failed without measuring anything. */
  public static Result failed(String problem) {
    return EMPTY.with(Metric.ERRORS, 1).withProblem(problem);
  }

  /** Returns the throughput and latencies of a load that ran for {@code seconds}. */
  public static Result of(
      Histogram latencies, double seconds, long errors, @Nullable String problem) {
    if (latencies.getTotalCount() == 0) {
      return failed(problem == null ? "no response arrived during the measurement" : problem);
    }
    return EMPTY
        .with(Metric.RATE, latencies.getTotalCount() / seconds)
        .withLatencies(latencies)
        .with(Metric.ERRORS, (double) errors)
        .withProblem(problem);
  }

  /** Returns a percentile of latencies in microseconds, or NaN if there are none. */
  public static double micros(Histogram nanos, double percentile) {
    return nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(percentile) / 1e3;
  }

  /** Returns a metric, or NaN if it was not measured. */
  public double get(Metric metric) {
    return metrics.getOrDefault(metric, Double.NaN);
  }

  /** Returns a label as text, or an empty string if it is absent. */
  public String get(Label label) {
    return labels.getOrDefault(label, "").toString();
  }

  /** Returns whether a measurement was attempted. */
  public boolean ran() {
    return !equals(EMPTY);
  }

  /** Returns whether an error occurred. A skipped measurement has a problem, but no error. */
  public boolean hasErrors() {
    return get(Metric.ERRORS) > 0;
  }

  /** Returns whether this result has all the given labels. */
  public boolean matches(Map<Label, ?> some) {
    return labels.entrySet().containsAll(some.entrySet());
  }

  public Result with(Map<Label, ?> more) {
    Map<Label, Object> all = new TreeMap<>(labels);
    all.putAll(more);
    return new Result(all, round, metrics, problem);
  }

  public Result with(Metric metric, double value) {
    Map<Metric, Double> all = new TreeMap<>(metrics);
    all.put(metric, value);
    return new Result(labels, round, all, problem);
  }

  public Result withLatencies(Histogram nanos) {
    return with(Metric.P50, micros(nanos, 50))
        .with(Metric.P95, micros(nanos, 95))
        .with(Metric.P99, micros(nanos, 99))
        .with(Metric.MAX, micros(nanos, 100));
  }

  /** Adds the CPU time per call, from the total nanoseconds of the server and of the client. */
  public Result withCpu(double serverNanos, double clientNanos, long calls) {
    return calls == 0
        ? this
        : with(Metric.SERVER_CPU, serverNanos / 1e3 / calls)
            .with(Metric.CLIENT_CPU, clientNanos / 1e3 / calls);
  }

  public Result withProblem(@Nullable String other) {
    return new Result(labels, round, metrics, other);
  }
}
