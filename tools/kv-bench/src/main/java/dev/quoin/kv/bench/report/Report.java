package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the report of a benchmark from a header, tables, errors and ratios. */
public final class Report {
  /** The columns of a closed-loop load. */
  public static final List<Metric> LOAD_METRICS =
      List.of(
          Metric.RATE,
          Metric.P50,
          Metric.P95,
          Metric.P99,
          Metric.MAX,
          Metric.SERVER_CPU,
          Metric.CLIENT_CPU,
          Metric.ERRORS);

  /** Matches up to a line of 120 characters that ends between words, or else one long word. */
  private static final Pattern LINE = Pattern.compile("\\S(.{0,117}\\S(?!\\S)|\\S*)");

  sealed interface Part {}

  record Title(String text) implements Part {}

  record Note(String text) implements Part {}

  /** A chart, which only the HTML report shows. */
  record Figure(String svg) implements Part {}

  final Map<String, String> header;
  final List<Part> parts = new ArrayList<>();
  private final Set<String> problems = new LinkedHashSet<>();

  /** Starts a report with one line per header entry. */
  public Report(Map<String, String> header) {
    this.header = header;
  }

  public Report title(String title) {
    parts.add(new Title(title));
    return this;
  }

  /** Adds a paragraph. */
  public Report note(String text) {
    parts.add(new Note(text));
    return this;
  }

  public Report figure(String svg) {
    parts.add(new Figure(svg));
    return this;
  }

  /** Adds a table whose first row holds the headings. */
  public Report table(List<List<String>> rows) {
    parts.add(new Table(rows, false));
    return this;
  }

  /**
   * Adds a table with one row per result, unless there are none, and keeps their problems for
   * {@link #problems}.
   *
   * @param grouped whether to separate the rows wherever the first label changes
   */
  public Report results(
      String title,
      List<Result> results,
      List<Label> labels,
      List<Metric> metrics,
      boolean grouped) {
    if (results.isEmpty()) {
      return this;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        Stream.concat(labels.stream().map(Label::heading), metrics.stream().map(Metric::heading))
            .toList());
    for (Result result : results) {
      List<String> row = new ArrayList<>();
      labels.forEach(label -> row.add(result.get(label)));
      if (result.problem() != null) {
        problems.add(String.join(", ", row).replaceFirst("(, )+$", "") + ": " + result.problem());
      }
      metrics.forEach(metric -> row.add(Numbers.of(metric, result.get(metric))));
      rows.add(row);
    }
    title(title).parts.add(new Table(rows, grouped));
    return this;
  }

  /** Adds a section with the problems of the results so far, unless there are none. */
  public Report problems() {
    if (!problems.isEmpty()) {
      title("not measured");
      problems.forEach(this::note);
    }
    return this;
  }

  /** Adds a table of ratios, unless there are none. */
  public Report ratios(List<Ratio> ratios) {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("comparison", "ratio (95 % range)", "values")));
    ratios.stream()
        .map(ratio -> List.of(ratio.name(), Numbers.ratio(ratio.rates()), ratio.detail()))
        .distinct()
        .forEach(rows::add);
    return ratios.isEmpty() ? this : title("ratios").table(rows);
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    header.forEach((name, value) -> lines.add(String.format("%-14s %s", name + ":", value)));
    for (Part part : parts) {
      if (part instanceof Title title) {
        lines.addAll(List.of("", "== " + title.text() + " =="));
      } else if (part instanceof Note note) {
        LINE.matcher(note.text())
            .results()
            .forEach(line -> lines.add((line.start() == 0 ? "" : " ") + line.group()));
      } else if (part instanceof Table table) {
        lines.addAll(table.lines());
      }
    }
    lines.add("");
    return String.join(System.lineSeparator(), lines);
  }

  /** A table. Numeric columns are right-aligned, and columns without any value are omitted. */
  record Table(List<List<String>> rows, boolean grouped) implements Part {
    private static final Pattern NUMERIC =
        Pattern.compile("-?\\d\\S*( +[±(]\\S+)?|—|failed|behind|");

    int[] shownColumns() {
      return IntStream.range(0, rows.get(0).size())
          .filter(i -> cells(i).anyMatch(cell -> !cell.isEmpty() && !cell.equals(Numbers.NONE)))
          .toArray();
    }

    boolean isNumeric(int column) {
      return cells(column).allMatch(NUMERIC.asMatchPredicate());
    }

    private Stream<String> cells(int column) {
      return rows.stream().skip(1).map(row -> row.get(column));
    }

    boolean startsGroup(int row) {
      return grouped && row > 1 && !rows.get(row).get(0).equals(rows.get(row - 1).get(0));
    }

    private List<String> lines() {
      StringBuilder format = new StringBuilder();
      for (int i : shownColumns()) {
        int width = rows.stream().mapToInt(row -> row.get(i).length()).max().orElseThrow();
        format.append("%" + (i + 1) + (isNumeric(i) ? "$" : "$-") + width + "s  ");
      }
      List<String> lines = new ArrayList<>();
      for (int row = 0; row < rows.size(); row++) {
        if (startsGroup(row)) {
          lines.add("");
        }
        lines.add(format.toString().formatted(rows.get(row).toArray()).stripTrailing());
      }
      return lines;
    }
  }
}
