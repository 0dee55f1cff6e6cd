package dev.quoin.kv.bench.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.bench.report.JsonParts;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The results of the cluster benchmark, rendered as text or JSON. */
record ClusterReport(
    Map<String, String> header, ClusterPlan plan, List<Row> medians, List<Ratio> ratios) {
  private static final List<String> HEADINGS =
      List.of(
          "load",
          "store",
          "ops/s",
          "p50 µs",
          "p95",
          "p99",
          "max",
          "servers µs/op",
          "client µs/op",
          "errors");

  /** The number of leading text columns, which are left-aligned. */
  private static final int TEXT_COLUMNS = 2;

  String text() {
    List<List<String>> table = new ArrayList<>(List.of(HEADINGS));
    List<String> problems = new ArrayList<>();
    for (Row row : medians) {
      table.add(Report.row(row.metrics(), plan.describe(row.key().workload()), row.key().store()));
      if (row.metrics().problem() != null) {
        problems.add(
            "%s, %s: %s"
                .formatted(
                    plan.describe(row.key().workload()),
                    row.key().store(),
                    row.metrics().problem()));
      }
    }
    return new Report(header)
        .title("loads")
        .table(table, TEXT_COLUMNS, false)
        .problems(problems)
        .ratios(ratios)
        .toString();
  }

  /** Returns the report as a JSON object, including the {@code measurements} of every round. */
  String json(List<Row> measurements) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.useDefaultPrettyPrinter();
      json.writeStartObject();
      JsonParts.texts(json, "header", header);
      rows(json, "measurements", measurements);
      rows(json, "medians", medians);
      JsonParts.ratios(json, ratios);
      json.writeEndObject();
    }
    return text.toString();
  }

  private void rows(JsonGenerator json, String name, List<Row> rows) throws IOException {
    json.writeArrayFieldStart(name);
    for (Row row : rows) {
      json.writeStartObject();
      json.writeStringField("workload", row.key().workload().text());
      json.writeStringField("load", plan.describe(row.key().workload()));
      json.writeStringField("store", row.key().store());
      JsonParts.metrics(json, row.metrics());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
