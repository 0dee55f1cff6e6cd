package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.Metric;
import dev.quoin.kv.bench.workload.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Renders the engine benchmark's report as text, with one table per value size. */
public final class TextReport {
  private static final List<String> HEADINGS =
      List.of(
          "workload",
          "contender",
          "thr",
          "ops/s",
          "p50",
          "p95",
          "p99",
          "p99.9",
          "max",
          "B/op",
          "beyond",
          "gc %",
          "cpu µs",
          "floor",
          "flush s",
          "time s",
          "disk MiB",
          "disk/live",
          "idx B/key");

  /** The number of columns in the narrow format, {@code -w simple}. */
  private static final int NARROW = 9;

  private TextReport() {}

  /** Renders the report, with all columns if {@code wide} is true. */
  public static String render(
      Map<String, String> header, Medians medians, List<Ratio> ratios, boolean wide) {
    Report report = new Report(header);
    TreeSet<Integer> sizes = new TreeSet<>();
    medians.rows().forEach(row -> sizes.add(-row.valueBytes()));
    for (int size : sizes) {
      List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
      rows.addAll(rows(medians, -size));
      if (!wide) {
        rows.replaceAll(row -> row.subList(0, NARROW));
      }
      report.title("values of " + -size + " bytes").table(rows, 2, true);
    }
    return report.problems(problems(medians)).ratios(ratios).toString();
  }

  private static List<List<String>> rows(Medians medians, int size) {
    List<List<String>> table = new ArrayList<>();
    List<String> order = new ArrayList<>(Rows.FLOORS);
    order.addAll(Rows.STORES);
    for (String workload : order) {
      for (Measurement row : medians.rows()) {
        if (row.valueBytes() == size && row.workload().equals(workload)) {
          table.add(cells(medians, row));
        }
      }
    }
    return table;
  }

  private static List<String> cells(Medians medians, Measurement row) {
    List<String> cells = new ArrayList<>();
    cells.add(row.workload() + " " + row.durability());
    cells.add(row.contender());
    cells.add(Integer.toString(row.threads()));
    cells.add(Numbers.count(row.get(Metric.RATE)));
    for (Metric latency : List.of(Metric.P50, Metric.P95, Metric.P99, Metric.P999, Metric.MAX)) {
      cells.add(Numbers.digits(row.get(latency)));
    }
    cells.add(Numbers.count(row.get(Metric.ALLOCATED)));
    cells.add(Numbers.count(row.get(Metric.BEYOND_VALUE)));
    cells.add(Numbers.percent(row.get(Metric.GC_SHARE)));
    cells.add(Numbers.digits(row.get(Metric.CPU)));
    cells.add(Numbers.ratio(floorRatio(medians, row)));
    cells.add(Numbers.digits(row.get(Metric.FLUSH)));
    cells.add(Numbers.digits(row.get(Metric.SECONDS)));
    cells.add(Numbers.mebibytes(row.get(Metric.DISK)));
    cells.add(Numbers.digits(row.get(Metric.AMPLIFICATION)));
    cells.add(Numbers.digits(row.get(Metric.INDEX)));
    return cells;
  }

  /** Returns a row's throughput divided by that of its baseline, or NaN if it has no baseline. */
  static double floorRatio(Medians medians, Measurement row) {
    String floor = Rows.FLOOR_OF.get(row.workload());
    if (floor == null) {
      return Double.NaN;
    }
    for (Measurement candidate : medians.rows()) {
      if (candidate.contender().equals(Floors.NAME)
          && candidate.workload().equals(floor)
          && candidate.valueBytes() == row.valueBytes()) {
        return row.get(Metric.RATE) / candidate.get(Metric.RATE);
      }
    }
    return Double.NaN;
  }

  private static List<String> problems(Medians medians) {
    return medians.rows().stream()
        .filter(row -> row.problem() != null)
        .map(
            row ->
                String.format(
                    "%s, %s, %s B, %s: %s",
                    row.contender(),
                    row.workload(),
                    row.valueBytes(),
                    row.durability(),
                    row.problem()))
        .toList();
  }
}
