package dev.quoin.kv.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.Metric;
import dev.quoin.kv.bench.workload.Rows;
import dev.quoin.kv.spi.storage.Durability;
import java.io.ByteArrayInputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

class ReportTest {
  private final List<Measurement> rows = new ArrayList<>();

  private void row(String contender, String workload, Map<Metric, Double> metrics) {
    Durability durability = workload.startsWith("durable") ? Durability.SYNC : Durability.BUFFERED;
    rows.add(new Measurement(contender, workload, 1024, durability, 1, 1, metrics, null));
  }

  private void rate(String contender, String workload, double rate) {
    row(contender, workload, Map.of(Metric.RATE, rate));
  }

  private static Map<String, ContenderKind> kinds() {
    Map<String, ContenderKind> kinds = new LinkedHashMap<>();
    add(kinds, "mmap", Role.ENGINE, true);
    add(kinds, "rocks", Role.ENGINE, true);
    add(kinds, "rocksdb-raw", Role.RAW, true);
    add(kinds, "mvstore", Role.PEER, true);
    add(kinds, "chronicle", Role.PEER, false);
    return kinds;
  }

  private static void add(
      Map<String, ContenderKind> kinds, String name, Role role, boolean ordered) {
    ContenderKind.Opener opener =
        setup -> {
          throw new UnsupportedOperationException(name);
        };
    kinds.put(name, new ContenderKind(name, role, ordered, Map.of(), "", opener));
  }

  private List<String> ratios() {
    return new EngineRatios(new Medians(rows), kinds().values(), 1024, Durability.BUFFERED)
        .compute().stream()
            .map(
                ratio ->
                    ratio.name().replace("1024 B BUFFERED, ", "")
                        + " = "
                        + Numbers.ratio(ratio.value())
                        + ", "
                        + ratio.detail())
            .toList();
  }

  @Test
  void benchmarkReportOmitsARatioWhenEitherMeasurementIsMissing() {
    rate("mmap", Rows.PUT, 300_000);
    rate("rocks", Rows.PUT, 100_000);
    rate("mvstore", Rows.GET, 1);

    assertThat(ratios()).isEmpty();
  }

  @Test
  void benchmarkComparesTheMmapEngineWithTheFastestSortedThirdPartyStore() {
    rate("mmap", Rows.GET, 120);
    rate("mvstore", Rows.GET, 90);
    rate("rocksdb-raw", Rows.GET, 100);
    rate("rocks", Rows.GET, 1000);
    rate("chronicle", Rows.GET, 1000);
    assertThat(ratios())
        .containsExactly(
            "get: mmap / rocksdb-raw (fastest ordered peer) = 1.20x, 120 / 100 ops/s",
            "get: rocks / rocksdb-raw = 10.0x, 1.00K / 100 ops/s");
  }

  @Test
  void benchmarkReportComputesEachRatioAgainstItsBaseline() {
    rate("rocks", Rows.MISS, 84);
    rate("rocksdb-raw", Rows.MISS, 100);
    rate("mmap", Rows.DURABLE_1, 10);
    rate("mmap", Rows.DURABLE_64, 150);
    row("rocks", Rows.GET_COMPACTING, Map.of(Metric.P99, 20.1));
    row("rocks", Rows.GET_REST, Map.of(Metric.P99, 10.0));

    assertThat(ratios())
        .containsExactly(
            "miss: rocks / rocksdb-raw = 0.84x, 84.0 / 100 ops/s",
            "mmap durable puts: 64 writers / 1 writer = 15.0x, 150 / 10.0 ops/s",
            "rocks read p99: during compaction / idle = 2.01x, 20.1 / 10.0 µs");
  }

  @Test
  void benchmarkReportsTheMedianOfRepeatedRunsAndKeepsTheErrorOfAFailedRun() {
    for (double rate : new double[] {5, 1, 3}) {
      rate("mmap", Rows.GET, rate);
    }
    rate("mmap", Rows.PUT, 2);
    rate("mmap", Rows.PUT, 4);
    rows.add(
        new Measurement(
            "mmap", Rows.PUT, 1024, Durability.BUFFERED, 1, 3, Map.of(), "NO_SPACE: full"));
    Medians medians = new Medians(rows);
    assertThat(medians.get("mmap", Rows.GET, 1024, Durability.BUFFERED, Metric.RATE)).isEqualTo(3);
    assertThat(medians.get("mmap", Rows.PUT, 1024, Durability.BUFFERED, Metric.RATE)).isEqualTo(3);
    assertThat(medians.row("mmap", Rows.PUT, 1024, Durability.BUFFERED))
        .extracting(Measurement::problem)
        .isEqualTo("NO_SPACE: full");
    assertThat(medians.get("mmap", Rows.MISS, 1024, Durability.BUFFERED, Metric.RATE)).isNaN();
  }

  @Test
  void benchmarkResultRoundTripsThroughOneLineOfJson() throws Exception {
    Measurement measured =
        new Measurement(
            "lmdb",
            Rows.PUT,
            100,
            Durability.SYNC,
            64,
            2,
            Map.of(Metric.RATE, 12.5, Metric.DISK, 1e9),
            null);
    Measurement failed =
        new Measurement(
            "lmdb", Rows.PUT, 100, Durability.SYNC, 1, 2, Map.of(), "a \"quote\"\nand a line");
    assertThat(MeasurementJson.parse(MeasurementJson.line(measured))).isEqualTo(measured);
    assertThat(MeasurementJson.parse(MeasurementJson.line(failed))).isEqualTo(failed);
    assertThat(MeasurementJson.line(failed)).doesNotContain("\n");
  }

  @Test
  void jsonReportIsWellFormedAndHasAllSections() throws Exception {
    rate("mmap", Rows.PUT, 5);
    Ratio ratio = Ratio.ofRates("a / b", 8, 4);
    StringWriter text = new StringWriter();
    JsonReport.write(
        text,
        Map.of("machine", "one"),
        Map.of("mmap", "defaults"),
        rows,
        new Medians(rows),
        List.of(ratio, ratio.atLeast(2, "a >= 2x"), ratio.atMost(1, "a <= 1x")));
    List<String> names = new ArrayList<>();
    try (JsonParser json = MeasurementJson.FACTORY.createParser(text.toString())) {
      while (json.nextToken() != null) {
        if (json.currentName() != null && json.getParsingContext().getParent().inRoot()) {
          names.add(json.currentName());
        }
      }
    }
    assertThat(names).contains("header", "settings", "measurements", "medians", "ratios", "bars");
    assertThat(text.toString())
        .containsIgnoringWhitespaces(
            """
            "bars": [
              {"verdict": "PASS", "what": "a >= 2x", "found": "2.00x: 8.00 against 4.00 ops/s"},
              {"verdict": "MISS", "what": "a <= 1x", "found": "2.00x: 8.00 against 4.00 ops/s"}]
            """);
  }

  @Test
  void benchmarkTextReportShowsThroughputRatiosAndErrorMessages() {
    rate("mmap", Rows.PUT, 50_000);
    rate(Floors.NAME, Rows.PWRITE, 100_000);
    rows.add(
        new Measurement(
            "chronicle",
            Rows.DURABLE_1,
            1024,
            Durability.SYNC,
            1,
            1,
            Map.of(),
            "durability SYNC is not supported"));
    String text =
        TextReport.render(
            Map.of("machine", "one"),
            new Medians(rows),
            List.of(Ratio.ofRates("a / b", 3, 2)),
            true);
    assertThat(text)
        .contains("machine:")
        .containsPattern("put BUFFERED +mmap +1 +50.0K +0.50x")
        .contains("chronicle, durable-1, 1024 B, SYNC: durability SYNC is not supported")
        .containsPattern("a / b +1.50x +3.00 / 2.00 ops/s");
  }

  @Test
  void svgChartIsWellFormedAndHasOneBarPerRate() throws Exception {
    rate("mmap", Rows.PUT, 50_000);
    rate("mvstore", Rows.PUT, 10_000);
    rate("mmap", Rows.GET, 1);
    String svg = SvgChart.render("a <title>", "b & c", new Medians(rows), Set.of("mmap"), 1024);
    Document document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
    assertThat(document.getElementsByTagName("rect").getLength()).isEqualTo(3);
    assertThat(svg).contains("50.0K").contains("prefers-color-scheme: dark");
  }

  @Test
  void numbersAreFormattedWithThreeSignificantDigits() {
    assertThat(Numbers.count(1_234_567)).isEqualTo("1.23M");
    assertThat(Numbers.count(999_600)).isEqualTo("1.00M");
    assertThat(Numbers.count(123_456)).isEqualTo("123K");
    assertThat(Numbers.count(Double.NaN)).isEqualTo("—");
    assertThat(Numbers.digits(9.999)).isEqualTo("10.0");
    assertThat(Numbers.percent(0.0123)).isEqualTo("1.23");
  }
}
