package dev.quoin.kv.bench.transports;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.report.JsonParts;
import dev.quoin.kv.bench.report.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Renders the results of the overload benchmark as table rows or JSON. */
final class OverloadReport {
  static final List<String> HEADINGS =
      List.of(
          "op",
          "protocol",
          "engine",
          "model",
          "load",
          "scheduled/s",
          "offered/s",
          "accepted/s",
          "p50 µs",
          "p99",
          "max",
          "refused/s",
          "p50 µs",
          "p99",
          "late p99",
          "failed",
          "unsent",
          "server cores",
          "client cores",
          "heap MiB",
          "RSS MiB");

  /** The number of leading text columns, which are left-aligned. */
  static final int TEXT_COLUMNS = 5;

  private static final double MEBIBYTE = 1 << 20;

  private OverloadReport() {}

  /** Returns the table's rows, starting with the headings. */
  static List<List<String>> rows(Collection<OverloadRun.Result> results, double times) {
    List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
    for (OverloadRun.Result each : results) {
      rows.add(closed(each));
      rows.add(open(each, percent(OverloadRun.UNLOADED), each.unloaded()));
      rows.add(open(each, Numbers.ratio(times), each.overloaded()));
      rows.add(open(each, percent(OverloadRun.AFTERWARDS) + " after", each.afterwards()));
    }
    return rows;
  }

  private static String percent(double share) {
    return Math.round(100 * share) + " %";
  }

  private static List<String> row(OverloadRun.Result result, String load, List<String> metrics) {
    List<String> row =
        new ArrayList<>(
            List.of(
                result.operation().text(),
                result.target().name(),
                result.target().engine(),
                result.target().model(),
                load));
    row.addAll(metrics);
    return row;
  }

  private static List<String> closed(OverloadRun.Result result) {
    Cell cell = result.capacity();
    LoadMetrics metrics = cell.metrics();
    return row(
        result,
        String.format(Locale.ROOT, "closed %dx%d", cell.key().connections(), cell.key().pipeline()),
        List.of(
            "",
            "",
            Numbers.count(metrics.rate()),
            Numbers.digits(metrics.p50()),
            Numbers.digits(metrics.p99()),
            Numbers.digits(metrics.max()),
            "",
            "",
            "",
            "",
            Long.toString(metrics.errors())));
  }

  private static List<String> open(OverloadRun.Result result, String load, OpenStep step) {
    return row(
        result,
        load,
        List.of(
            Numbers.count(step.scheduled()),
            Numbers.count(step.offered()),
            Numbers.count(step.accepted()),
            Numbers.digits(step.p50()),
            Numbers.digits(step.p99()),
            Numbers.digits(step.max()),
            Numbers.count(step.refused()),
            Numbers.digits(step.refusedP50()),
            Numbers.digits(step.refusedP99()),
            Numbers.digits(step.lateP99()),
            Long.toString(step.failed()),
            Long.toString(step.dropped() + step.missed()),
            Numbers.digits(step.serverCores()),
            Numbers.digits(step.clientCores()),
            Numbers.digits(step.heapBytes() / MEBIBYTE),
            Numbers.digits(step.anonymousBytes() / MEBIBYTE)));
  }

  /** Writes the results as an array field. */
  static void write(JsonGenerator json, String name, Collection<OverloadRun.Result> results)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (OverloadRun.Result each : results) {
      json.writeStartObject();
      json.writeStringField("wire", each.target().name());
      json.writeStringField("engine", each.target().engine());
      json.writeStringField("model", each.target().model());
      json.writeStringField("operation", each.operation().text());
      json.writeNumberField("connections", each.capacity().key().connections());
      json.writeNumberField("pipeline", each.capacity().key().pipeline());
      JsonParts.number(json, "closedOpsPerSecond", each.capacity().metrics().rate());
      JsonParts.number(json, "closedP99Micros", each.capacity().metrics().p99());
      json.writeNumberField("closedErrors", each.capacity().metrics().errors());
      JsonParts.number(json, "offeredTimes", each.offeredRatio());
      JsonParts.number(json, "p99Times", each.p99Ratio());
      write(json, "unloaded", each.unloaded());
      write(json, "overloaded", each.overloaded());
      write(json, "afterwards", each.afterwards());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, String name, OpenStep step) throws IOException {
    json.writeObjectFieldStart(name);
    JsonParts.number(json, "wantedPerSecond", step.scheduled());
    JsonParts.number(json, "offeredPerSecond", step.offered());
    JsonParts.number(json, "acceptedPerSecond", step.accepted());
    JsonParts.number(json, "refusedPerSecond", step.refused());
    JsonParts.number(json, "p50Micros", step.p50());
    JsonParts.number(json, "p99Micros", step.p99());
    JsonParts.number(json, "maxMicros", step.max());
    JsonParts.number(json, "refusedP50Micros", step.refusedP50());
    JsonParts.number(json, "refusedP99Micros", step.refusedP99());
    JsonParts.number(json, "lateP99Micros", step.lateP99());
    JsonParts.number(json, "serverCores", step.serverCores());
    JsonParts.number(json, "clientCores", step.clientCores());
    JsonParts.number(json, "heapBytes", step.heapBytes());
    JsonParts.number(json, "anonymousBytes", step.anonymousBytes());
    json.writeNumberField("failed", step.failed());
    json.writeNumberField("dropped", step.dropped());
    json.writeNumberField("missed", step.missed());
    JsonParts.problem(json, step.problem());
    json.writeEndObject();
  }
}
