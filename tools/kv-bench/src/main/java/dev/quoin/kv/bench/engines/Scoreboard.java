package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Arranges the results of one value size and durability in summaries. */
record Scoreboard(List<Result> results, int valueBytes, Durability durability) {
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

  private static final List<Map.Entry<String, Metric>> MIX_MEASURES =
      List.of(
          Map.entry("throughput", Metric.RATE),
          Map.entry("reads: p50", Metric.READ_P50),
          Map.entry("reads: p99", Metric.READ_P99),
          Map.entry("reads: p99.9", Metric.READ_P999),
          Map.entry("reads: max", Metric.READ_MAX),
          Map.entry("writes: p50", Metric.WRITE_P50),
          Map.entry("writes: p99", Metric.WRITE_P99),
          Map.entry("writes: p99.9", Metric.WRITE_P999),
          Map.entry("writes: max", Metric.WRITE_MAX),
          Map.entry("written per byte put", Metric.WRITTEN),
          Map.entry("end: disk", Metric.DISK),
          Map.entry("end: disk per live byte", Metric.AMPLIFICATION),
          Map.entry("end: heap", Metric.HEAP),
          Map.entry("end: native memory", Metric.NATIVE));

  /** Returns the summary of all workloads, with one line for each mix. */
  Summary overview() {
    List<Line> lines = new ArrayList<>();
    for (Measure measure : MEASURES) {
      if (results.stream().anyMatch(result -> has(result, measure.row(), Map.of()))) {
        lines.add(line(measure.title(), measure.metric(), measure.row(), Map.of()));
      }
    }
    for (Result mix : mixes()) {
      String name = rowOf(mix) == Row.MIXED ? mix.get(Label.LOAD) : "YCSB " + rowOf(mix);
      lines.add(line(name + ", " + threads(mix), Metric.RATE, rowOf(mix), threadsOf(mix)));
    }
    return new Summary(List.copyOf(headings().values()), lines);
  }

  /** Returns one result of each mix and number of threads. */
  List<Result> mixes() {
    Map<String, Result> mixes = new LinkedHashMap<>();
    results.stream()
        .filter(result -> !result.get(Label.LOAD).isEmpty())
        .filter(result -> has(result, rowOf(result), Map.of()))
        .forEach(result -> mixes.putIfAbsent(rowOf(result) + threads(result), result));
    return List.copyOf(mixes.values());
  }

  /** Returns the summary of one of the {@link #mixes}. Its first line has the throughput. */
  Summary of(Result mix) {
    return new Summary(
        List.copyOf(headings().values()),
        MIX_MEASURES.stream()
            .map(measure -> line(measure.getKey(), measure.getValue(), rowOf(mix), threadsOf(mix)))
            .filter(line -> line.higherIsBetter() || !line.ranking().isEmpty())
            .toList());
  }

  private boolean has(Result result, Row row, Map<Label, ?> more) {
    return result.matches(row.labels(result.get(Label.CONTENDER), valueBytes, durability))
        && result.matches(more);
  }

  private Line line(String title, Metric metric, Row row, Map<Label, ?> more) {
    List<Cell> cells = new ArrayList<>();
    headings()
        .forEach((name, heading) -> {
          List<Result> own =
              results.stream().filter(result -> result.get(Label.CONTENDER).equals(name)).toList();
          cells.add(
              Cell.of(
                  heading,
                  metric,
                  own.stream().filter(result -> has(result, row, more)).toList(),
                  own.stream().anyMatch(Result::hasErrors)));
        });
    return new Line(title, metric, cells);
  }

  private Map<String, String> headings() {
    Map<String, String> headings = new LinkedHashMap<>();
    results.forEach(result -> headings.putIfAbsent(result.get(Label.CONTENDER), heading(result)));
    headings.remove(Floors.NAME);
    return headings;
  }

  /** Returns the title of a mix's own table. */
  static String title(Result mix) {
    return (rowOf(mix) == Row.MIXED ? "" : "YCSB " + rowOf(mix) + ": ")
        + mix.get(Label.LOAD)
        + ", "
        + threads(mix);
  }

  private static Row rowOf(Result mix) {
    return Row.valueOf(mix.get(Label.WORKLOAD).toUpperCase(Locale.ROOT));
  }

  private static Map<Label, Integer> threadsOf(Result mix) {
    return Map.of(Label.THREADS, Integer.valueOf(mix.get(Label.THREADS)));
  }

  private static String threads(Result mix) {
    return threads(Integer.parseInt(mix.get(Label.THREADS)));
  }

  static String threads(int count) {
    return count + (count == 1 ? " thread" : " threads");
  }

  /** Returns the name of a result's contender, with an asterisk if the result has a caveat. */
  static String heading(Result result) {
    return result.get(Label.CONTENDER) + (result.get(Label.CAVEAT).isEmpty() ? "" : "*");
  }
}
