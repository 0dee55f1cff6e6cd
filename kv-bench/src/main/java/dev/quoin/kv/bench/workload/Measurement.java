package dev.quoin.kv.bench.workload;

import dev.quoin.kv.spi.storage.Durability;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one workload on one contender.
 *
 * @param workload a row name from {@link Rows}
 * @param threads the number of calling threads
 * @param repeat the round, starting at 1, or 0 for the median of all rounds
 * @param problem the reason why the workload failed, or {@code null}
 */
public record Measurement(
    String contender,
    String workload,
    int valueBytes,
    Durability durability,
    int threads,
    int repeat,
    Map<Metric, Double> metrics,
    @Nullable String problem) {
  public Measurement {
    metrics = metrics.isEmpty() ? Map.of() : new EnumMap<>(metrics);
  }

  /** Returns a metric, or NaN if it was not measured. */
  public double get(Metric metric) {
    Double value = metrics.get(metric);
    return value == null ? Double.NaN : value;
  }
}
