package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The table that compares the contenders at one value size and durability.
 *
 * @param contenders the column headings, with an asterisk if the contender has a caveat
 */
record Summary(List<String> contenders, List<Line> lines) {
  /**
   * The factor by which the winner's worst round must beat the best round of any other. Without a
   * margin, three rounds would name one of two identical engines one time in ten.
   */
  private static final double MARGIN = 1.15;

  /** The same for a quick run, whose samples are short, and for two rounds. */
  private static final double WIDE_MARGIN = 1.5;

  /** The same for a single round, which does not show how much the results vary. */
  private static final double SINGLE_ROUND_MARGIN = 3;

  private record Measure(String title, Row row, Metric metric) {}

  private static final List<Measure> MEASURES =
      List.of(
          new Measure("put, random order", Row.PUT, Metric.RATE),
          new Measure("put, key order", Row.SEQPUT, Metric.RATE),
          new Measure("put, batches of 10", Row.BATCH, Metric.RATE),
          new Measure("put, SYNC, 1 thread", Row.DURABLE_1, Metric.RATE),
          new Measure("put, SYNC, 64 threads", Row.DURABLE_64, Metric.RATE),
          new Measure("overwrite", Row.OVERWRITE, Metric.RATE),
          new Measure("delete", Row.DELETE, Metric.RATE),
          new Measure("get", Row.GET, Metric.RATE),
          new Measure("get, absent key", Row.MISS, Metric.RATE),
          new Measure("get p99 in overwrites", Row.GET_WHILE_OVERWRITING, Metric.P99),
          new Measure("scan of 20 entries", Row.SHORT_SCAN, Metric.RATE),
          new Measure("getAll after writes", Row.GET_ALL_AFTER_WRITES, Metric.RATE),
          new Measure("scan of 20 after writes", Row.SCAN_AFTER_WRITES, Metric.RATE),
          new Measure("queue: put, scan, delete", Row.QUEUE, Metric.RATE),
          new Measure("scan", Row.SCAN, Metric.RATE),
          new Measure("%s%% reads, %s threads", Row.MIXED, Metric.RATE),
          new Measure("reopen after close", Row.REOPEN, Metric.SECONDS),
          new Measure("disk after compaction", Row.SETTLE, Metric.DISK),
          new Measure("aged: disk", Row.AGED, Metric.DISK),
          new Measure("aged: heap", Row.AGED, Metric.HEAP),
          new Measure("aged: native memory", Row.AGED, Metric.NATIVE),
          new Measure("aged: crash recovery", Row.RECOVER, Metric.SECONDS),
          new Measure("cold: get", Row.COLD_GET, Metric.RATE),
          new Measure("cold: get reads", Row.COLD_GET, Metric.READ),
          new Measure("cold: skewed get", Row.COLD_SKEWED_GET, Metric.RATE),
          new Measure("cold: skewed get reads", Row.COLD_SKEWED_GET, Metric.READ),
          new Measure("cold: overwrite", Row.COLD_OVERWRITE, Metric.RATE),
          new Measure("cold: overwrite reads", Row.COLD_OVERWRITE, Metric.READ),
          new Measure("cold: scan", Row.COLD_SCAN, Metric.RATE),
          new Measure("cold: scan reads", Row.COLD_SCAN, Metric.READ));

  /** The rounds of one contender. A contender that failed in any workload has none. */
  record Cell(String contender, boolean failed, int rounds, double min, double median, double max) {
    static Cell of(String contender, boolean failed, double[] sorted) {
      return failed || sorted.length == 0
          ? new Cell(contender, failed, 0, Double.NaN, Double.NaN, Double.NaN)
          : new Cell(
              contender,
              false,
              sorted.length,
              sorted[0],
              Rounds.median(sorted),
              sorted[sorted.length - 1]);
    }

    /**
     * Returns the median and half the range of the rounds. After an outlier, that half can exceed
     * the median and would suggest negative results, so the text then has the range itself.
     */
    String text(Metric metric) {
      if (rounds < 2 || median == 0) {
        return failed ? "failed" : Numbers.of(metric, median);
      }
      long percent = Math.round(50 * (max - min) / median);
      String spread =
          percent < 100
              ? "±" + percent + "%"
              : "(" + Numbers.of(metric, min) + "–" + Numbers.of(metric, max) + ")";
      return "%s %4s".formatted(Numbers.of(metric, median), spread);
    }
  }

  /** One measure of all contenders. */
  record Line(String title, Metric metric, List<Cell> cells, boolean quick) {
    boolean higherIsBetter() {
      return metric == Metric.RATE;
    }

    String unit() {
      return switch (metric.unit()) {
        case MIB -> "MiB";
        case MILLIS -> "ms";
        case COUNT -> "ops/s";
        default -> metric == Metric.READ ? "KiB/op" : "µs";
      };
    }

    /** Returns the cells that have a result, the best first. */
    List<Cell> ranking() {
      return cells.stream()
          .filter(cell -> cell.rounds() > 0)
          .sorted(
              Comparator.comparingDouble(cell -> higherIsBetter() ? -cell.median() : cell.median()))
          .toList();
    }

    /** Returns the best cell, and those that are not clearly worse. */
    List<Cell> leaders() {
      List<Cell> ranking = ranking();
      return ranking.stream().filter(cell -> !isClearlyBetter(ranking.get(0), cell)).toList();
    }

    private boolean isClearlyBetter(Cell best, Cell other) {
      Cell high = higherIsBetter() ? best : other;
      Cell low = higherIsBetter() ? other : best;
      double margin = margin(quick, Math.min(high.rounds(), low.rounds()));
      return high.min() > margin * low.max() && high.min() - low.max() > resolution();
    }

    /** Returns the difference that the JVM or the file system can cause by themselves. */
    private double resolution() {
      return switch (metric.unit()) {
        case MIB -> 1 << 20;
        case MILLIS -> 0.002;
        default -> metric == Metric.READ ? 0.5 : 0;
      };
    }

    String verdict() {
      List<Cell> ranking = ranking();
      List<String> leaders = leaders().stream().map(Cell::contender).toList();
      if (ranking.size() < 2) {
        return "";
      } else if (leaders.size() > 1) {
        return leaders.size() < ranking.size()
            ? String.join(" or ", leaders)
            : "no clear difference";
      }
      double ratio = ranking.get(0).median() / ranking.get(1).median();
      double lead = higherIsBetter() ? ratio : 1 / ratio;
      return leaders.get(0) + (Double.isFinite(lead) ? ", " + Numbers.ratio(lead) : "");
    }
  }

  static double margin(boolean quick, int rounds) {
    if (rounds < 2) {
      return SINGLE_ROUND_MARGIN;
    }
    return quick || rounds < 3 ? WIDE_MARGIN : MARGIN;
  }

  static Summary of(List<Result> results, int valueBytes, Durability durability, boolean quick) {
    Map<String, String> headings = new LinkedHashMap<>();
    Set<String> failed = new HashSet<>();
    for (Result result : results) {
      String name = result.get(Label.CONTENDER);
      headings.putIfAbsent(name, heading(result));
      if (result.hasErrors()) {
        failed.add(name);
      }
    }
    headings.remove(Floors.NAME);
    List<Line> lines = new ArrayList<>();
    for (Measure measure : MEASURES) {
      List<Cell> cells = new ArrayList<>();
      String title = "";
      for (String name : headings.keySet()) {
        Map<Label, Object> labels = measure.row().labels(name, valueBytes, durability);
        List<Result> rounds = results.stream().filter(result -> result.matches(labels)).toList();
        cells.add(
            Cell.of(
                headings.getOrDefault(name, name),
                failed.contains(name),
                Rounds.sorted(rounds, measure.metric())));
        for (Result round : rounds) {
          title =
              measure.title().formatted(round.get(Label.READ_PERCENT), round.get(Label.THREADS));
        }
      }
      if (!title.isEmpty()) {
        lines.add(
            new Line(title.replace(" 1 threads", " 1 thread"), measure.metric(), cells, quick));
      }
    }
    return new Summary(List.copyOf(headings.values()), lines);
  }

  /** Returns the name of a result's contender, with an asterisk if the result has a caveat. */
  static String heading(Result result) {
    return result.get(Label.CONTENDER) + (result.get(Label.CAVEAT).isEmpty() ? "" : "*");
  }

  /** Returns the headings, and one row per line. */
  List<List<String>> table() {
    List<List<String>> rows = new ArrayList<>(List.of(row("workload", "unit", contenders, "best")));
    for (Line line : lines) {
      List<String> cells = line.cells().stream().map(cell -> cell.text(line.metric())).toList();
      rows.add(row(line.title(), line.unit(), cells, line.verdict()));
    }
    return rows;
  }

  private static List<String> row(String title, String unit, List<String> cells, String verdict) {
    return Stream.of(List.of(title, unit), cells, List.of(verdict)).flatMap(List::stream).toList();
  }
}
