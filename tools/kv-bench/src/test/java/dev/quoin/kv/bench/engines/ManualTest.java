package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.ValueSizes;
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

  private static Summary summary(String file, int valueBytes) throws IOException {
    return new Scoreboard(results(file), valueBytes, Durability.BUFFERED).overview();
  }

  private static Summary summary() throws IOException {
    return summary("engines.json", 1024);
  }

  private static Rounds rounds(String file) throws IOException {
    Rounds rounds = new Rounds(step -> {});
    results(file).forEach(result -> rounds.add(result.round(), result));
    return rounds;
  }

  /** Returns the throughput of one median relative to another's. */
  private static Rates ratio(Rounds rounds, Result first, Result second) {
    return Ratio.of("", Metric.RATE, rounds, first, second).rates();
  }

  private static String readme() throws IOException {
    return Files.readString(Path.of("../../README.md")).replaceAll("\\s+", " ");
  }

  /** Returns a ratio as the README has it, such as "1.9 times (1.6–2.2)". */
  private static String times(Rates rates) {
    return String.format(
        Locale.ROOT, "%.1f times (%.1f–%.1f)", rates.ratio(), rates.low(), rates.high());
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
    expectTable("cold.json", summary("cold.json", 4096).table());
  }

  @Test
  void performancePageHasTheCostOverTheBareLibraries() throws Exception {
    Summary summary = summary("overhead.json", 1024);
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
                Numbers.ratio(overEtcd(workload))));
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
        Result resp = over("resp", redis, rounds);
        rows.add(
            List.of(
                redis.get(Label.OPERATION) + ", pipeline of " + redis.get(Label.PIPELINE),
                Numbers.count(over("native", redis, rounds).get(Metric.RATE)),
                Numbers.count(resp.get(Metric.RATE)),
                Numbers.count(redis.get(Metric.RATE)),
                Numbers.ratio(ratio(rounds, resp, redis))));
      }
    }
    expectTable("redis.json", rows);
  }

  /** Returns the median of the same load as {@code other} over another protocol. */
  private static Result over(String protocol, Result other, Rounds rounds) {
    return rounds.median(
        Map.of(
            Label.OPERATION,
            other.get(Label.OPERATION),
            Label.PIPELINE,
            Integer.parseInt(other.get(Label.PIPELINE)),
            Label.PROTOCOL,
            protocol));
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
              Numbers.ratio(load.win())));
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
                Numbers.ratio(ratio(rounds, quoin, sqlite)),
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
    assertThat(readme())
        .contains(
            times(Versus.TRANSFER.win()) + " as fast as in PostgreSQL",
            times(Versus.LOOKUP.loss()) + " as fast at index lookups");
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

    Rates win() throws IOException {
      return ratio(rounds("transactions.json"), medianOf(quoin), medianOf(postgres));
    }

    Rates loss() throws IOException {
      return ratio(rounds("transactions.json"), medianOf(postgres), medianOf(quoin));
    }

    private static double rateOf(String load) throws IOException {
      return medianOf(load).get(Metric.RATE);
    }

    private static Result medianOf(String load) throws IOException {
      return rounds("transactions.json").medians().stream()
          .filter(result -> result.get(Label.LOAD).endsWith(load))
          .findFirst()
          .orElseThrow();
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
        SvgChart.render(EngineReport.title(ValueSizes.of(1024), Durability.BUFFERED), summary()));
  }

  @Test
  void readmeQuotesTheSavedResults() throws Exception {
    assertThat(readme())
        .contains(
            times(overRocks(Row.PUT)) + " the puts",
            times(overRocks(Row.GET)) + " the gets",
            times(overEtcd("threads")) + " as fast as etcd");
  }

  private static Rates overRocks(Row row) throws IOException {
    Rounds rounds = rounds("engines.json");
    return ratio(
        rounds,
        rounds.median(row.labels("mmap", 1024, Durability.BUFFERED)),
        rounds.median(row.labels("rocks", 1024, Durability.BUFFERED)));
  }

  private static Rates overEtcd(String workload) throws IOException {
    return ratio(rounds("cluster.json"), median(workload, "quoin"), median(workload, "etcd"));
  }

  private static double rate(String workload, String store) throws IOException {
    return median(workload, store).get(Metric.RATE);
  }

  private static Result median(String workload, String store) throws IOException {
    return rounds("cluster.json").median(Map.of(Label.WORKLOAD, workload, Label.STORE, store));
  }
}
