package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.load.LoadMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Builds the text report of a benchmark from a header, tables, errors and ratios. */
public final class Report {
  private final StringBuilder text = new StringBuilder();

  /** Starts a report with one line per header entry. */
  public Report(Map<String, String> header) {
    header.forEach((name, value) -> text.append(String.format("%-14s %s%n", name + ":", value)));
  }

  /** Appends the throughput, latencies, CPU times and error count of a run to the label cells. */
  public static List<String> row(LoadMetrics metrics, String... labels) {
    List<String> row = new ArrayList<>(List.of(labels));
    row.add(Numbers.count(metrics.rate()));
    DoubleStream.of(
            metrics.p50(),
            metrics.p95(),
            metrics.p99(),
            metrics.max(),
            metrics.serverMicros(),
            metrics.clientMicros())
        .forEach(micros -> row.add(Numbers.digits(micros)));
    row.add(Long.toString(metrics.errors()));
    return row;
  }

  public Report title(String title) {
    text.append(String.format("%n== %s ==%n", title));
    return this;
  }

  /**
   * Adds a table with aligned columns. Numeric columns without any value are omitted, except the
   * first one.
   *
   * @param rows the column headings, followed by the data rows
   * @param textColumns the number of leading text columns, which are left-aligned
   * @param grouped whether to insert a blank line wherever the first cell changes
   */
  public Report table(List<List<String>> rows, int textColumns, boolean grouped) {
    List<List<String>> body = rows.subList(1, rows.size());
    int[] shown =
        IntStream.range(0, rows.get(0).size())
            .filter(i -> i <= textColumns || body.stream().anyMatch(row -> !isEmpty(cell(row, i))))
            .toArray();
    int[] widths = new int[rows.get(0).size()];
    for (List<String> row : rows) {
      for (int i : shown) {
        widths[i] = Math.max(widths[i], cell(row, i).length());
      }
    }
    String group = rows.get(0).get(0);
    for (List<String> row : rows) {
      if (grouped && row != rows.get(0) && row != rows.get(1) && !row.get(0).equals(group)) {
        text.append(System.lineSeparator());
      }
      group = row.get(0);
      StringBuilder line = new StringBuilder();
      for (int i : shown) {
        String cell = cell(row, i);
        String blank = " ".repeat(widths[i] - cell.length());
        line.append(i < textColumns ? cell + blank : blank + cell).append("  ");
      }
      text.append(line.toString().stripTrailing()).append(System.lineSeparator());
    }
    return this;
  }

  /** Returns a cell, or an empty string if the row is shorter. */
  private static String cell(List<String> row, int at) {
    return at < row.size() ? row.get(at) : "";
  }

  private static boolean isEmpty(String cell) {
    return cell.isEmpty() || cell.equals(Numbers.NONE);
  }

  /** Adds a section with one line per problem, unless there are none. */
  public Report problems(List<String> problems) {
    if (!problems.isEmpty()) {
      title("not measured");
      problems.forEach(each -> text.append("  ").append(each).append(System.lineSeparator()));
    }
    return this;
  }

  /** Adds a table of ratios, unless there are none. */
  public Report ratios(List<Ratio> ratios) {
    if (!ratios.isEmpty()) {
      title("ratios");
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("comparison", "ratio", "values"));
      ratios.forEach(
          ratio -> rows.add(List.of(ratio.name(), Numbers.ratio(ratio.value()), ratio.detail())));
      table(rows, 1, false);
    }
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
