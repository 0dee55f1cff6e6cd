package dev.quoin.kv.bench.transports;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.bench.report.JsonParts;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The results of the transport benchmark, rendered as text or JSON. */
record TransportReport(
    Map<String, String> header,
    TransportPlan plan,
    Collection<Cell> medians,
    Collection<IdleRun.Result> idle,
    Collection<OverloadRun.Result> overloads,
    List<Ratio> ratios) {
  private static final List<String> HEADINGS =
      List.of(
          "op",
          "conns",
          "pipe",
          "protocol",
          "engine",
          "model",
          "ops/s",
          "p50 µs",
          "p95",
          "p99",
          "max",
          "server µs/op",
          "client µs/op",
          "errors");
  private static final List<String> IDLE_HEADINGS =
      List.of(
          "protocol",
          "engine",
          "model",
          "idle conns",
          "ops/s without",
          "ops/s with",
          "ratio",
          "server KiB/conn");

  /** The number of leading text columns, which are left-aligned. */
  private static final int TEXT_COLUMNS = 6;

  String text() {
    Report report = new Report(header);
    if (!medians.isEmpty()) {
      List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
      medians.forEach(cell -> rows.add(row(cell)));
      report.title("closed loops").table(rows, TEXT_COLUMNS, false);
    }
    if (!idle.isEmpty()) {
      List<List<String>> rows = new ArrayList<>(List.of(IDLE_HEADINGS));
      idle.forEach(result -> rows.add(idleRow(result)));
      report.title("idle connections").table(rows, 3, false);
    }
    if (!overloads.isEmpty()) {
      report
          .title("overload")
          .table(
              OverloadReport.rows(overloads, plan.overload()), OverloadReport.TEXT_COLUMNS, false);
    }
    List<String> problems = new ArrayList<>();
    for (Cell cell : medians) {
      if (cell.metrics().problem() != null) {
        problems.add(name(cell.key()) + ": " + cell.metrics().problem());
      }
    }
    for (OverloadRun.Result each : overloads) {
      if (each.problem() != null) {
        problems.add(name(each.capacity().key()) + ": " + each.problem());
      }
    }
    return report.problems(problems).ratios(ratios).toString();
  }

  private static String name(Cell.Key key) {
    return String.format(
        Locale.ROOT,
        "%s, %s, %s, %s, %d connections, pipeline %d",
        key.operation().text(),
        key.protocol(),
        key.engine(),
        key.model(),
        key.connections(),
        key.pipeline());
  }

  private static List<String> row(Cell cell) {
    Cell.Key key = cell.key();
    return Report.row(
        cell.metrics(),
        key.operation().text(),
        Integer.toString(key.connections()),
        Integer.toString(key.pipeline()),
        key.protocol(),
        key.engine(),
        key.model());
  }

  private static List<String> idleRow(IdleRun.Result result) {
    return List.of(
        result.target().name(),
        result.target().engine(),
        result.target().model(),
        Integer.toString(result.connections()),
        Numbers.count(result.withoutIdle()),
        Numbers.count(result.withIdle()),
        Numbers.ratio(result.withIdle() / result.withoutIdle()),
        Numbers.digits(result.bytesEach() / 1024));
  }

  /** Returns the report as a JSON object, including the given results of every round. */
  String json(Collection<Cell> measurements, Collection<OverloadRun.Result> overloadRounds)
      throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.useDefaultPrettyPrinter();
      json.writeStartObject();
      JsonParts.texts(json, "header", header);
      cells(json, "measurements", measurements);
      cells(json, "medians", medians);
      json.writeArrayFieldStart("idle");
      for (IdleRun.Result each : idle) {
        json.writeStartObject();
        json.writeStringField("wire", each.target().name());
        json.writeStringField("engine", each.target().engine());
        json.writeStringField("model", each.target().model());
        json.writeNumberField("connections", each.connections());
        JsonParts.number(json, "opsPerSecondAlone", each.withoutIdle());
        JsonParts.number(json, "opsPerSecondBeside", each.withIdle());
        JsonParts.number(json, "bytesEach", each.bytesEach());
        json.writeEndObject();
      }
      json.writeEndArray();
      OverloadReport.write(json, "overload", overloadRounds);
      OverloadReport.write(json, "overloadMedians", overloads);
      JsonParts.ratios(json, ratios);
      json.writeEndObject();
    }
    return text.toString();
  }

  private static void cells(JsonGenerator json, String name, Collection<Cell> cells)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Cell cell : cells) {
      Cell.Key key = cell.key();
      json.writeStartObject();
      json.writeStringField("wire", key.protocol());
      json.writeStringField("engine", key.engine());
      json.writeStringField("model", key.model());
      json.writeStringField("operation", key.operation().text());
      json.writeNumberField("connections", key.connections());
      json.writeNumberField("pipeline", key.pipeline());
      JsonParts.metrics(json, cell.metrics());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
