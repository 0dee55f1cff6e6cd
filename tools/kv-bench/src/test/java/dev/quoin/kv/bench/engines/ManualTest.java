package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables and the chart of the manual from the saved results, and checks that the
 * manual has them. With {@code -Dquoin.manual.write=true}, it updates the manual instead.
 */
class ManualTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Path PAGE = DOCS.resolve("reference/performance.md");
  private static final boolean WRITE = Boolean.getBoolean("quoin.manual.write");

  private static Summary summary() throws IOException {
    return Summary.of(results("engines.json"), 1024, Durability.BUFFERED, false);
  }

  private static Rounds rounds(String file) throws IOException {
    Rounds rounds = new Rounds(step -> {});
    results(file).forEach(rounds::add);
    return rounds;
  }

  private static List<Result> results(String file) throws IOException {
    String json = Files.readString(DOCS.resolve("results").resolve(file));
    String array = json.substring(json.indexOf("\"measurements\""), json.indexOf("\"medians\""));
    List<Result> results = new ArrayList<>();
    for (Matcher object = Pattern.compile("\\{[^}]*}").matcher(array); object.find(); ) {
      results.add(ResultJson.parse(object.group()));
    }
    return results;
  }

  private static void expect(Path file, String content) throws IOException {
    if (WRITE) {
      Files.writeString(file, content);
    }
    assertThat(Files.readString(file))
        .as("%s; update it with -Dquoin.manual.write=true", file)
        .isEqualTo(content);
  }

  @Test
  void performancePageHasTheEngineTable() throws Exception {
    expectTable("engines.json", summary().table());
  }

  @Test
  void performancePageHasTheTableOfDataLargerThanMemory() throws Exception {
    expectTable(
        "cold.json", Summary.of(results("cold.json"), 4096, Durability.BUFFERED, false).table());
  }

  @Test
  void performancePageHasTheCostOverTheBareLibraries() throws Exception {
    Summary summary = Summary.of(results("overhead.json"), 1024, Durability.BUFFERED, false);
    expectTable("overhead.json", Overhead.table(summary, false));
  }

  @Test
  void performancePageComparesAClusterWithEtcd() throws Exception {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("load", "Quoin", "Quoin over gRPC", "etcd", "Quoin relative to etcd"));
    for (Result result : rounds("cluster.json").medians()) {
      String workload = result.get(Label.WORKLOAD);
      // Every store keeps up with the offered load, whose result is the latency.
      if (result.get(Label.STORE).equals("etcd") && !workload.equals("offered")) {
        rows.add(
            List.of(
                result.get(Label.LOAD),
                Numbers.count(rate(workload, "quoin")),
                Numbers.count(rate(workload, "quoin-grpc")),
                Numbers.count(rate(workload, "etcd")),
                Numbers.ratio(rate(workload, "quoin") / rate(workload, "etcd"))));
      }
    }
    expectTable("cluster.json", rows);
  }

  @Test
  void performancePageComparesANodeWithRedis() throws Exception {
    Rounds rounds = rounds("redis.json");
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("load", "Quoin, native", "Quoin, RESP", "Redis", "RESP relative to Redis"));
    for (Result redis : rounds.medians()) {
      if (redis.get(Label.PROTOCOL).equals("redis")) {
        double resp = rateOver("resp", redis, rounds);
        rows.add(
            List.of(
                redis.get(Label.OPERATION) + ", pipeline of " + redis.get(Label.PIPELINE),
                Numbers.count(rateOver("native", redis, rounds)),
                Numbers.count(resp),
                Numbers.count(redis.get(Metric.RATE)),
                Numbers.ratio(resp / redis.get(Metric.RATE))));
      }
    }
    expectTable("redis.json", rows);
  }

  /** Returns the rate of the same load as {@code other} over another protocol. */
  private static double rateOver(String protocol, Result other, Rounds rounds) {
    return rounds
        .median(
            Map.of(
                Label.OPERATION,
                other.get(Label.OPERATION),
                Label.PIPELINE,
                Integer.parseInt(other.get(Label.PIPELINE)),
                Label.PROTOCOL,
                protocol))
        .get(Metric.RATE);
  }

  @Test
  void performancePageHasTheRatiosToPostgres() throws Exception {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("load", "Quoin", "PostgreSQL", "Quoin relative to PostgreSQL"));
    for (Versus load : Versus.values()) {
      rows.add(
          List.of(
              load.title,
              Numbers.count(Versus.rateOf(load.quoin)),
              Numbers.count(Versus.rateOf(load.postgres)),
              Numbers.ratio(load.ratio())));
    }
    rows.add(
        List.of(
            "add a job, and run it", Numbers.count(Versus.rateOf("workers run them")), "—", "—"));
    expectTable("transactions.json", rows);
  }

  @Test
  void performancePageComparesAnEmbeddedStoreWithSqlite() throws Exception {
    Rounds rounds = rounds("sqlite.json");
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "load",
            "Quoin",
            "SQLite",
            "Quoin relative to SQLite",
            "Quoin, p50 / p99 µs",
            "SQLite, p50 / p99 µs"));
    for (Result sqlite : rounds.medians()) {
      if (sqlite.get(Label.STORE).equals("sqlite")) {
        String load = sqlite.get(Label.LOAD);
        Result quoin = rounds.median(Map.of(Label.LOAD, load, Label.STORE, "quoin"));
        rows.add(
            List.of(
                load,
                Numbers.count(quoin.get(Metric.RATE)),
                Numbers.count(sqlite.get(Metric.RATE)),
                Numbers.ratio(quoin.get(Metric.RATE) / sqlite.get(Metric.RATE)),
                latencies(quoin),
                latencies(sqlite)));
      }
    }
    expectTable("sqlite.json", rows);
  }

  private static String latencies(Result result) {
    return Numbers.count(result.get(Metric.P50)) + " / " + Numbers.count(result.get(Metric.P99));
  }

  @Test
  void readmeQuotesTheRatiosToPostgres() throws Exception {
    assertThat(Files.readString(Path.of("../../README.md")).replaceAll("\\s+", " "))
        .contains(
            "about %s times as fast as in PostgreSQL".formatted(Versus.TRANSFER.win()),
            "about %s times as fast at index lookups".formatted(Versus.LOOKUP.loss()));
  }

  /** A load of Quoin and its counterpart in PostgreSQL, each named by the end of its label. */
  private enum Versus {
    TRANSFER("transfer with `tryDecrement`", "with tryDecrement", "transfer in PostgreSQL"),
    READ_TRANSFER("transfer with `get` and `put`", "with get and put", "transfer in PostgreSQL"),
    RESERVATION("reservation", "reserve a product", "reserve a product in PostgreSQL"),
    ONE_THREAD("reservation, one thread", "reserves a product", "reserves a product in PostgreSQL"),
    INSERT("insert", "with two indexes", "insert that row in PostgreSQL"),
    UPDATE("update, where both read the row", "update a row", "update a row in PostgreSQL"),
    BLIND_UPDATE("update, where PostgreSQL does not read it", "update a row", "without reading it"),
    LOOKUP("index lookup", "ten rows by an index", "ten rows in PostgreSQL"),
    COUNT("count", "100 rows by an index", "100 rows in PostgreSQL");

    private final String title;
    private final String quoin;
    private final String postgres;

    Versus(String title, String quoin, String postgres) {
      this.title = title;
      this.quoin = quoin;
      this.postgres = postgres;
    }

    double ratio() throws IOException {
      return rateOf(quoin) / rateOf(postgres);
    }

    String win() throws IOException {
      return String.format(Locale.ROOT, "%.1f", ratio());
    }

    String loss() throws IOException {
      return String.format(Locale.ROOT, "%.1f", 1 / ratio());
    }

    private static double rateOf(String load) throws IOException {
      return rounds("transactions.json").medians().stream()
          .filter(result -> result.get(Label.LOAD).endsWith(load))
          .findFirst()
          .orElseThrow()
          .get(Metric.RATE);
    }
  }

  private static void expectTable(String source, List<List<String>> rows) throws IOException {
    List<String> lines = new ArrayList<>();
    rows.forEach(row ->
        lines.add(
            ("| " + String.join(" | ", row) + " |").replaceAll(" +", " ").replace("*", "\\*")));
    lines.add(1, "|---".repeat(rows.get(0).size()) + "|");
    String page = Files.readString(PAGE);
    Matcher table =
        Pattern.compile("(?<=<!-- Generated from " + source + " -->\n\n)(\\|.*\n)+").matcher(page);

    assertThat(table.find()).isTrue();
    expect(PAGE, table.replaceFirst(Matcher.quoteReplacement(String.join("\n", lines) + "\n")));
  }

  @Test
  void chartShowsTheSavedResults() throws Exception {
    expect(
        DOCS.resolve("images/engines.svg"),
        SvgChart.render(EngineReport.title(1024, Durability.BUFFERED), summary()));
  }

  @Test
  void readmeQuotesTheSavedResults() throws Exception {
    assertThat(Files.readString(Path.of("../../README.md")).replaceAll("\\s+", " "))
        .contains(
            "about %s times the puts and %s times the gets"
                .formatted(timesRocks("put, random order"), timesRocks("get")),
            "about %s times as fast as etcd".formatted(timesEtcd("threads")));
  }

  private static long timesRocks(String title) throws IOException {
    return Math.round(median(title, "mmap") / median(title, "rocks"));
  }

  private static double median(String title, String engine) throws IOException {
    return summary().lines().stream()
        .filter(line -> line.title().equals(title))
        .flatMap(line -> line.cells().stream())
        .filter(cell -> cell.contender().equals(engine))
        .findFirst()
        .orElseThrow()
        .median();
  }

  private static String timesEtcd(String workload) throws IOException {
    return String.format(Locale.ROOT, "%.1f", rate(workload, "quoin") / rate(workload, "etcd"));
  }

  private static double rate(String workload, String store) throws IOException {
    return rounds("cluster.json")
        .median(Map.of(Label.WORKLOAD, workload, Label.STORE, store))
        .get(Metric.RATE);
  }
}
