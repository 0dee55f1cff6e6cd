package dev.quoin.kv.bench.load;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one load run. Latencies are in microseconds, and a value that was not measured is
 * NaN.
 *
 * @param rate operations per second
 * @param serverMicros the server's CPU time per operation
 * @param clientMicros the load generator's CPU time per operation
 * @param errors the number of failed requests, including those during warm-up
 * @param problem the first error or the reason why nothing was measured, or null if there were no
 *     errors
 */
public record LoadMetrics(
    double rate,
    double p50,
    double p95,
    double p99,
    double max,
    double serverMicros,
    double clientMicros,
    long errors,
    @Nullable String problem) {
  /** Returns the metrics of a run that failed without measuring anything. */
  public static LoadMetrics failed(String problem) {
    double none = Double.NaN;
    return new LoadMetrics(none, none, none, none, none, none, none, 1, problem);
  }

  /**
   * Computes the metrics of a run that lasted {@code seconds}.
   *
   * @param serverCpu the server's total CPU time in nanoseconds, or NaN
   * @param clientCpu the load generator's total CPU time in nanoseconds, or NaN
   */
  public static LoadMetrics of(
      Histogram latencies,
      double seconds,
      double serverCpu,
      double clientCpu,
      long errors,
      @Nullable String problem) {
    long calls = latencies.getTotalCount();
    if (calls == 0) {
      return failed(problem == null ? "no response arrived during the measurement" : problem);
    }
    return new LoadMetrics(
        calls / seconds,
        latencies.getValueAtPercentile(50) / 1e3,
        latencies.getValueAtPercentile(95) / 1e3,
        latencies.getValueAtPercentile(99) / 1e3,
        latencies.getMaxValue() / 1e3,
        serverCpu / 1e3 / calls,
        clientCpu / 1e3 / calls,
        errors,
        problem);
  }

  /** Combines rounds by taking the median of each metric and the sum of the errors. */
  public static LoadMetrics median(List<LoadMetrics> rounds) {
    return new LoadMetrics(
        median(rounds, LoadMetrics::rate),
        median(rounds, LoadMetrics::p50),
        median(rounds, LoadMetrics::p95),
        median(rounds, LoadMetrics::p99),
        median(rounds, LoadMetrics::max),
        median(rounds, LoadMetrics::serverMicros),
        median(rounds, LoadMetrics::clientMicros),
        rounds.stream().mapToLong(LoadMetrics::errors).sum(),
        rounds.stream()
            .map(LoadMetrics::problem)
            .filter(text -> text != null)
            .findFirst()
            .orElse(null));
  }

  /** Returns the median of one metric, ignoring NaN values, or NaN if no round measured it. */
  public static <T> double median(List<T> rounds, ToDoubleFunction<T> metric) {
    List<Double> sorted =
        rounds.stream()
            .map(metric::applyAsDouble)
            .filter(value -> !value.isNaN())
            .sorted(Comparator.naturalOrder())
            .toList();
    if (sorted.isEmpty()) {
      return Double.NaN;
    }
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }
}
