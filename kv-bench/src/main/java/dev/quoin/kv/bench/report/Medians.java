package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.Metric;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The median of every metric across rounds, indexed by contender, workload, value size and
 * durability.
 */
public final class Medians {
  private record Key(String contender, String workload, int valueBytes, Durability durability) {}

  private final Map<Key, Measurement> rows = new LinkedHashMap<>();

  public Medians(Collection<Measurement> measurements) {
    Map<Key, List<Measurement>> groups = new LinkedHashMap<>();
    for (Measurement each : measurements) {
      groups
          .computeIfAbsent(
              new Key(each.contender(), each.workload(), each.valueBytes(), each.durability()),
              key -> new ArrayList<>())
          .add(each);
    }
    groups.forEach((key, group) -> rows.put(key, median(group)));
  }

  private static Measurement median(List<Measurement> group) {
    Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      double median = LoadMetrics.median(group, each -> each.get(metric));
      if (!Double.isNaN(median)) {
        metrics.put(metric, median);
      }
    }
    Measurement first = group.get(0);
    // Report a failed round even if the other rounds succeeded.
    String problem =
        group.stream()
            .map(Measurement::problem)
            .filter(text -> text != null)
            .findFirst()
            .orElse(null);
    return new Measurement(
        first.contender(),
        first.workload(),
        first.valueBytes(),
        first.durability(),
        first.threads(),
        0,
        metrics,
        problem);
  }

  /** Returns all rows in the order in which they were first measured. */
  public Collection<Measurement> rows() {
    return rows.values();
  }

  /** Returns a row, or {@code null} if it was not run. */
  public @Nullable Measurement row(
      String contender, String workload, int valueBytes, Durability durability) {
    return rows.get(new Key(contender, workload, valueBytes, durability));
  }

  /** Returns one metric of a row, or NaN if it was not measured. */
  public double get(
      String contender, String workload, int valueBytes, Durability durability, Metric metric) {
    Measurement row = row(contender, workload, valueBytes, durability);
    return row == null ? Double.NaN : row.get(metric);
  }
}
