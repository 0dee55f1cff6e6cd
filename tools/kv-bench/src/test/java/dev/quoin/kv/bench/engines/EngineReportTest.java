package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.report.Html;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.ValueSizes;
import dev.quoin.kv.spi.storage.Durability;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;

class EngineReportTest {
  private final Rounds rounds = new Rounds(step -> {});
  private boolean direct = true;
  private final List<Result> timeline = new ArrayList<>();
  private List<String> warnings = List.of();

  private void add(String contender, Row row, Result result) {
    Map<Label, Object> labels = row.labels(contender, 1024, Durability.BUFFERED);
    rounds.add(rounds.matching(labels).size() + 1, result.with(labels));
  }

  private void add(String contender, Row row, Metric metric, double... values) {
    for (double value : values) {
      add(contender, row, Result.EMPTY.with(metric, value));
    }
  }

  private void rate(String contender, Row row, double... rates) {
    add(contender, row, Metric.RATE, rates);
  }

  private EngineReport report() {
    List<ContenderKind> kinds = List.copyOf(Contenders.defaults().all().values());
    return new EngineReport(
        Map.of("machine", "<b>one</b>"),
        rounds,
        timeline,
        kinds,
        List.of(ValueSizes.of(1024)),
        List.of(Durability.BUFFERED),
        direct,
        true,
        warnings);
  }

  private List<String> verdicts() {
    return new Scoreboard(rounds.all(), 1024, Durability.BUFFERED)
        .overview().lines().stream().map(Line::verdict).toList();
  }

  private List<String> ratios() {
    return new EngineRatios(rounds, report().kinds(), 1024, Durability.BUFFERED)
        .compute().stream()
            .map(ratio -> ratio.name() + " = " + Numbers.ratio(ratio.value()))
            .toList();
  }

  @Test
  void summaryNamesAWinnerOnlyIfTheRangeOfItsLeadLiesBeyondTheMargin() {
    // The machine's speed doubles, but the ratio holds in each round.
    rate("mmap", Row.PUT, 125, 190, 250);
    rate("rocks", Row.PUT, 100, 150, 200);
    rate("mmap", Row.SEQPUT, 104, 104, 104);
    rate("rocks", Row.SEQPUT, 100, 100, 100);
    rate("mmap", Row.GET, 190, 200, 230);
    rate("rocks", Row.GET, 90, 100, 110);
    rate("lmdb", Row.GET, 60, 120, 200);

    assertThat(verdicts())
        .containsExactly("mmap, 1.26x (1.23–1.28)", "no clear difference", "mmap or lmdb");
    assertThat(report().report(List.of()).toString())
        .containsPattern("get +ops/s +200 ±10% +100 ±10%");
  }

  @Test
  void singleRoundHasNoWinner() {
    rate("mmap", Row.PUT, 1_000);
    rate("rocks", Row.PUT, 1);

    assertThat(verdicts()).containsExactly("");
    assertThat(report().report(EngineReport.WIDE).toString())
        .contains("no ranges and no winners", "1000x (once)");
  }

  private void mix(String contender, int threads, Result result) {
    add(contender, Row.A, result.with(Map.of(Label.THREADS, threads, Label.LOAD, "half")));
  }

  @Test
  void storeThatFellBehindInOneRoundShowsNoneOfItsRounds() {
    Result kept = Result.EMPTY.with(Metric.RATE, 500).with(Metric.READ_P99, 777);
    mix("mmap", 8, kept.with(Metric.READ_P99, 12));
    mix("mmap", 8, kept.with(Metric.READ_P99, 12));
    mix("lmdb", 8, kept.with(Metric.P99, 777));
    mix("lmdb", 8, Result.EMPTY.with(Metric.BEHIND, 1).withProblem("too slow"));

    assertThat(report().report(EngineReport.WIDE).toString())
        .containsPattern("reads: p99 +µs +12.0 +±0% +behind")
        .contains("FAILED: lmdb, YCSB A: half, 8 threads: too slow")
        .doesNotContain("777");
  }

  @Test
  void eachMixHasAPlotWithTheMedianRoundOfEachStore() throws Exception {
    for (String contender : List.of("mmap", "<b>")) {
      for (double rate : new double[] {100, 300, 200}) {
        mix(contender, 2, Result.EMPTY.with(Metric.RATE, rate));
        Result round = rounds.all().getLast();
        // Only the median round has three points.
        for (int second = 1; second <= (rate == 200 ? 3 : 2); second++) {
          Result point = round.with(Metric.ELAPSED, second);
          timeline.add(second == 2 ? point.with(Metric.RATE, 0) : point.with(Metric.P99, 5));
        }
      }
    }

    String html = Html.render("title", report().report(List.of()));

    assertThat(html).doesNotContain("<b>", "NaN", "Infinity");
    assertThat(Pattern.compile("points=\"(\\S+ ){2}[^\\s\"]+\" ").matcher(html).results())
        .hasSize(2);
    assertThat(report().json()).contains("\"timeline\"", "\"elapsedSeconds\"");
  }

  @Test
  void reportSaysIfTheBytesOfColdReadsWereNotCounted() {
    add("mmap", Row.COLD_GET, Result.EMPTY.with(Metric.RATE, 100).with(Metric.READ, 4.5));
    assertThat(report().report(List.of()).toString())
        .containsPattern("cold: get reads +KiB/op +4.5")
        .doesNotContain("does not count");

    rate("rocks", Row.COLD_GET, 100);
    assertThat(report().report(List.of()).toString()).contains("does not count");
  }

  @Test
  void summaryShowsTheRangeOfRoundsWithAnOutlier() {
    rate("mmap", Row.GET, 100, 200, 900);
    rate("rocks", Row.GET, 100, 200, 490);

    assertThat(report().report(List.of()).toString())
        .containsPattern("get +ops/s +200 \\(100–900\\) +200 ±98%");
  }

  @Test
  void overheadComparesEachEngineWithTheLibraryThatFlushesAsOften() {
    direct = false;
    rate("rocks", Row.GET, 80);
    assertThat(report().report(List.of()).toString()).doesNotContain(Overhead.TITLE);
    rate("rocksdb-raw", Row.GET, 100);
    rate("lmdb", Row.PUT, 1);
    rate("lmdb-fast", Row.PUT, 50);
    rate("lmdb-raw", Row.PUT, 100);
    String shown = report().report(List.of()).toString();
    assertThat(shown.substring(shown.indexOf(Overhead.TITLE)))
        .containsPattern("rocks +— +1.25x")
        .containsPattern("lmdb-fast +2.00x \\(once\\) +—");
  }

  @Test
  void summaryPrefersLessDiskAndIgnoresATinyLead() {
    add("mmap", Row.SETTLE, Metric.DISK, 100, 100);
    add("rocks", Row.SETTLE, Metric.DISK, 400, 400);
    add("mmap", Row.AGED, Metric.DISK, 4e6, 4e6);
    add("rocks", Row.AGED, Metric.DISK, 1e6, 1e6);

    assertThat(verdicts()).startsWith("no clear difference", "rocks, 4.00x (4.00–4.00)");
  }

  @Test
  void contenderThatFailedInAnyWorkloadCannotWin() {
    rate("mmap", Row.PUT, 4, 4);
    rate("rocks", Row.PUT, 1, 1);
    rate("mine", Row.PUT, 100, 100);
    add("mine", Row.RUN, Result.failed("wrong value"));

    assertThat(verdicts()).containsExactly("mmap, 4.00x (4.00–4.00)");
    assertThat(report().report(List.of()).toString())
        .containsPattern("1.00 +±0% +failed")
        .contains("FAILED: mine: wrong value");
  }

  @Test
  void ratiosCompareEnginesWithEachOtherAndWithTheFastestOrderedPeer() {
    rate("mmap", Row.GET, 120);
    rate("mvstore", Row.GET, 90);
    rate("rocksdb-raw", Row.GET, 100);
    rate("rocks", Row.GET, 60);
    rate("chronicle", Row.GET, 1000);
    rate("mvstore", Row.PUT, 1);

    assertThat(ratios())
        .containsExactly(
            "1024 B BUFFERED, get: mmap / rocksdb-raw (fastest ordered peer) = 1.20x",
            "1024 B BUFFERED, get: rocks / rocksdb-raw = 0.60x",
            "1024 B BUFFERED, get: mmap / rocks = 2.00x");
  }

  @Test
  void ratiosOfSyncedWorkloadsAreLabelledSync() {
    rate("rocks", Row.DURABLE_1, 10);
    rate("rocksdb-raw", Row.DURABLE_1, 20);
    rate("rocks", Row.DURABLE_64, 150);

    assertThat(ratios())
        .containsExactly(
            "1024 B SYNC, durable-1: rocks / rocksdb-raw = 0.50x",
            "1024 B SYNC, rocks durable puts: 64 writers / 1 writer = 15.0x");
  }

  @Test
  void detailsShowTheBaselineRatioAndMarkRowsWithOtherSettings() {
    add(
        "lmdb",
        Row.PUT,
        Result.EMPTY.with(Metric.RATE, 50_000).with(Map.of(Label.CAVEAT, "read-ahead=false")));
    rate(Floors.NAME, Row.PWRITE, 100_000);

    assertThat(report().report(EngineReport.WIDE).toString())
        .containsPattern("put +BUFFERED +lmdb\\* +50.0K +0.50x")
        .contains("* lmdb: read-ahead=false.");
  }

  @ParameterizedTest
  @CsvSource({
    "read-ahead=false, true",
    "crash-safety=power-loss, true",
    "crash-safety=process-end, false"
  })
  void noteOnLmdbsFlushesDependsOnlyOnItsCrashSafety(String setting, boolean flushes) {
    add("lmdb", Row.PUT, Result.EMPTY.with(Metric.RATE, 1).with(Map.of(Label.CAVEAT, setting)));

    String text = report().report(List.of()).toString();
    assertThat(text).contains("* lmdb: " + setting);
    assertThat(text.contains("lmdb flushes every commit")).isEqualTo(flushes);
  }

  @Test
  void reportHasTheWarningsOfTheRun() {
    rate("mmap", Row.PUT, 1);
    assertThat(report().report(List.of()).toString()).doesNotContain("The data is small");

    warnings = List.of("The data is small.");
    assertThat(report().report(List.of()).toString()).contains("The data is small");
  }

  @Test
  void jsonReportHasAllSections() {
    rate("rocks", Row.GET, 8);
    rate("rocksdb-raw", Row.GET, 4);

    assertThat(report().json())
        .contains("\"header\"", "\"settings\"", "\"measurements\"", "\"ratios\"")
        .containsIgnoringWhitespaces(
            """
            "medians": [{"contender": "rocks", "workload": "get", "valueBytes": 1024,
              "durability": "BUFFERED", "repeat": 0, "opsPerSecond": 8.0},
            """);
  }

  @Test
  void htmlReportAndChartKeepUsersTextAsText() throws Exception {
    String name = "<script>\"&\u0001";
    rate(name, Row.PUT, 50_000);
    rate("mmap", Row.PUT, 10_000);
    add(name, Row.REOPEN, Result.EMPTY.withProblem("<img src=x>"));

    assertThat(Html.render("<i>", report().report(EngineReport.WIDE)))
        .contains("&lt;script&gt;&quot;&amp;", "&lt;img src=x&gt;", "&lt;b&gt;one", "<svg")
        .doesNotContain("<script", "<img", "<b>", "<i>", "href", "url(");
    byte[] svg =
        report().chart(ValueSizes.of(1024), Durability.BUFFERED).getBytes(StandardCharsets.UTF_8);
    Document document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg));
    assertThat(document.getElementsByTagName("rect").getLength()).isEqualTo(2);
  }

  @Test
  void numbersAreFormattedWithThreeSignificantDigits() {
    assertThat(Numbers.count(1_234_567)).isEqualTo("1.23M");
    assertThat(Numbers.count(999_600)).isEqualTo("1.00M");
    assertThat(Numbers.count(123_456)).isEqualTo("123K");
    assertThat(Numbers.count(Double.NaN)).isEqualTo("—");
    assertThat(Numbers.digits(9.999)).isEqualTo("10.0");
    assertThat(Numbers.of(Metric.GC_SHARE, 0.0123)).isEqualTo("1.23");
  }
}
