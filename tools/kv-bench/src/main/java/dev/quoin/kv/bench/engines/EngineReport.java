package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.ValueSizes;
import dev.quoin.kv.spi.storage.Durability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The results of the engine benchmark, as text, JSON, HTML or a chart.
 *
 * @param timeline the intervals of each round of each mix
 * @param showsMixes whether each mix has a table of its own even without the details
 */
record EngineReport(
    Map<String, String> header,
    Rounds rounds,
    List<Result> timeline,
    List<ContenderKind> kinds,
    List<ValueSizes> sizes,
    List<Durability> durabilities,
    boolean direct,
    boolean showsMixes,
    List<String> warnings) {
  /** The columns of {@code -w simple}. */
  static final List<Metric> NARROW =
      List.of(Metric.RATE, Metric.P50, Metric.P95, Metric.P99, Metric.P999, Metric.MAX);

  /** The columns of {@code -w table}. */
  static final List<Metric> WIDE =
      Stream.concat(
              NARROW.stream(),
              Stream.of(
                  Metric.ALLOCATED,
                  Metric.BEYOND_VALUE,
                  Metric.GC_SHARE,
                  Metric.CPU,
                  Metric.OF_FLOOR,
                  Metric.FLUSH,
                  Metric.SECONDS,
                  Metric.DISK,
                  Metric.AMPLIFICATION,
                  Metric.WRITTEN,
                  Metric.READ,
                  Metric.INDEX,
                  Metric.HEAP,
                  Metric.NATIVE))
          .toList();

  /**
   * Returns the summaries, followed by the details unless there are no {@code columns} for them.
   */
  Report report(List<Metric> columns) {
    Map<String, String> shown = new LinkedHashMap<>(header);
    if (columns.isEmpty()) {
      shown.keySet().removeAll(List.of("flags", "threads", "durability", "latencies"));
    }
    Report report = new Report(shown);
    boolean withMixes = showsMixes || !columns.isEmpty();
    forEachTable((size, durability) -> addSummaries(report, size, durability, withMixes));
    forEachTable((size, durability) -> addOverhead(report, size, durability));
    notes().forEach(report::note);
    forEachTable((size, durability) -> {
      if (results(size, durability).overview().lines().size() > 1 || !showsMixes) {
        report.figure(chart(size, durability));
      }
    });
    if (!columns.isEmpty()) {
      List<Label> labels =
          List.of(Label.WORKLOAD, Label.DURABILITY, Label.CONTENDER, Label.THREADS);
      sizes.forEach(size ->
          report.results(
              "details, values of " + size + " bytes",
              details(size.mean()),
              labels,
              columns,
              true));
      report.ratios(ratios());
    }
    return report;
  }

  private Scoreboard results(ValueSizes size, Durability durability) {
    return new Scoreboard(rounds.all(), size.mean(), durability);
  }

  private void addSummaries(
      Report report, ValueSizes size, Durability durability, boolean withMixes) {
    Scoreboard results = results(size, durability);
    List<Result> mixes = withMixes ? results.mixes() : List.of();
    Summary overview = results.overview();
    if (overview.lines().size() > 1 || mixes.isEmpty()) {
      report.title(title(size, durability)).table(overview.table());
    }
    for (Result mix : mixes) {
      Summary summary = results.of(mix);
      String title =
          "%s; values of %s bytes, durability %s"
              .formatted(Scoreboard.title(mix), size, durability);
      report.title(title).table(summary.table());
      Map<String, List<Result>> lines = timelines(summary.lines().getFirst());
      if (!lines.isEmpty()) {
        report.figure(Timelines.render(Scoreboard.title(mix), lines));
      }
    }
  }

  /** Returns one round for each contender, because a mean of several would hide their stalls. */
  private Map<String, List<Result>> timelines(Line throughput) {
    Map<String, List<Result>> lines = new LinkedHashMap<>();
    for (Cell cell : throughput.cells()) {
      cell.rounds().stream()
          .min(
              Comparator.comparingDouble(round -> Math.abs(round.get(Metric.RATE) - cell.median())))
          .map(round ->
              timeline.stream()
                  .filter(point -> point.round() == round.round() && point.matches(round.labels()))
                  .toList())
          .filter(points -> !points.isEmpty())
          .ifPresent(points -> lines.put(cell.contender(), points));
    }
    return lines;
  }

  private void addOverhead(Report report, ValueSizes size, Durability durability) {
    List<List<String>> table =
        Overhead.table(
            results(size, durability).overview(), direct || durability == Durability.SYNC);
    if (!table.isEmpty()) {
      report.title(Overhead.TITLE + ": " + title(size, durability)).table(table);
    }
  }

  private void forEachTable(BiConsumer<ValueSizes, Durability> action) {
    sizes.forEach(size -> durabilities.forEach(durability -> action.accept(size, durability)));
  }

  static String title(ValueSizes size, Durability durability) {
    return "values of %s bytes, durability %s%s"
        .formatted(
            size, durability, durability == Durability.SYNC ? "" : " unless a row says SYNC");
  }

  String chart(ValueSizes size, Durability durability) {
    return SvgChart.render(title(size, durability), results(size, durability).overview());
  }

  private Set<String> notes() {
    Set<String> notes = new LinkedHashSet<>();
    int count = rounds.all().stream().mapToInt(Result::round).max().orElse(1);
    notes.add(
        count > 1
            ? "± is half the range of the rounds. A ratio pairs the rounds, and has its 95 %% range in parentheses. The best store wins only if the range of its lead over the second lies beyond %s."
                .formatted(Numbers.ratio(Line.MARGIN))
            : "One round does not show how much the results vary, so it has no ranges and no winners.");
    notes.addAll(warnings);
    notes.add("Engines without * are used through Kv, with default settings.");
    if (!rounds.matching(Map.of(Label.WORKLOAD, Row.AGED.text())).isEmpty()) {
      notes.add(
          "aged: every key was overwritten three times, without explicit compaction. Memory includes RocksDB's block cache, but not the page cache, which the other engines use instead.");
    }
    List<Result> cold = rounds.matching(Map.of(Label.WORKLOAD, Row.COLD_GET.text()));
    if (cold.stream()
        .anyMatch(row -> row.problem() == null && Double.isNaN(row.get(Metric.READ)))) {
      notes.add(
          "cold: the bytes read are missing, because this system or file system does not count them, or the data stayed in memory.");
    }
    Map<String, Set<String>> caveats = new LinkedHashMap<>();
    Map<String, Set<String>> skipped = new LinkedHashMap<>();
    for (Result result : rounds.medians()) {
      String name = result.get(Label.CONTENDER);
      if (!result.get(Label.CAVEAT).isEmpty()) {
        caveats.computeIfAbsent(result.get(Label.CAVEAT), key -> new LinkedHashSet<>()).add(name);
      }
      if (name.equals("lmdb")
          && !result.get(Label.DURABILITY).equals("SYNC")
          && !result.get(Label.CAVEAT).contains("crash-safety=process-end")) {
        notes.add(
            "lmdb flushes every commit to disk even below SYNC, so that a power loss cannot corrupt the store.");
      }
      if (result.problem() != null && !isFailure(result)) {
        skipped
            .computeIfAbsent(name + ": " + result.problem(), key -> new LinkedHashSet<>())
            .add(result.get(Label.WORKLOAD));
      }
    }
    caveats.forEach(
        (caveat, names) -> notes.add("* " + String.join(", ", names) + ": " + caveat + "."));
    skipped.forEach((reason, rows) ->
        notes.add("Not measured (" + String.join(", ", rows) + "): " + reason + "."));
    failures().forEach(failure -> notes.add("FAILED: " + failure));
    return notes;
  }

  /** Returns one message for each contender and cause. */
  List<String> failures() {
    return rounds.all().stream()
        .filter(EngineReport::isFailure)
        .map(result ->
            result.get(Label.CONTENDER)
                + (result.hasErrors() ? "" : ", " + Scoreboard.title(result))
                + ": "
                + result.problem())
        .distinct()
        .toList();
  }

  private static boolean isFailure(Result result) {
    return result.hasErrors() || result.get(Metric.BEHIND) > 0;
  }

  private List<Result> details(int size) {
    List<Result> medians = rounds.medians();
    List<Result> details = new ArrayList<>();
    for (Row row : Row.values()) {
      Row floor = row.floor();
      double baseline =
          floor == null
              ? Double.NaN
              : rounds
                  .median(floor.labels(Floors.NAME, size, Durability.BUFFERED))
                  .get(Metric.RATE);
      for (Result result : medians) {
        if (result.matches(Map.of(Label.WORKLOAD, row.text(), Label.VALUE_BYTES, size))) {
          // The rounds before a failure would look valid.
          details.add(
              (isFailure(result) ? Result.EMPTY.with(result.labels()) : result)
                  .with(Map.of(Label.CONTENDER, Scoreboard.heading(result)))
                  .with(Metric.OF_FLOOR, result.get(Metric.RATE) / baseline));
        }
      }
    }
    return details;
  }

  private List<Ratio> ratios() {
    List<Ratio> ratios = new ArrayList<>();
    forEachTable((size, durability) ->
        ratios.addAll(new EngineRatios(rounds, kinds, size.mean(), durability).compute()));
    return ratios;
  }

  String json() {
    Map<String, String> settings = new LinkedHashMap<>();
    kinds.forEach(kind -> settings.put(kind.name(), kind.settings() + "; " + kind.durabilities()));
    return JsonReport.of(
        header,
        rounds,
        ratios(),
        json -> {
          JsonReport.texts(json, "settings", settings);
          json.writeArrayPropertyStart("warnings");
          for (String warning : warnings) {
            json.writeString(warning);
          }
          json.writeEndArray();
          ResultJson.array(json, "timeline", timeline);
        });
  }
}
