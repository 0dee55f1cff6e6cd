package dev.quoin.kv.bench.report;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.bench.load.LoadMetrics;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** JSON fragments shared by all benchmark reports. */
public final class JsonParts {
  private JsonParts() {}

  /** Writes a map of strings as an object field. */
  public static void texts(JsonGenerator json, String name, Map<String, String> values)
      throws IOException {
    json.writeObjectFieldStart(name);
    for (Map.Entry<String, String> value : values.entrySet()) {
      json.writeStringField(value.getKey(), value.getValue());
    }
    json.writeEndObject();
  }

  /** Writes the array field {@code ratios} and its deprecated alias {@code bars}. */
  public static void ratios(JsonGenerator json, List<Ratio> ratios) throws IOException {
    json.writeArrayFieldStart("ratios");
    for (Ratio ratio : ratios) {
      json.writeStartObject();
      json.writeStringField("name", ratio.name());
      number(json, "value", ratio.value());
      json.writeStringField("detail", ratio.detail());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("bars");
    for (Ratio ratio : ratios) {
      Ratio.Bar bar = ratio.bar();
      if (bar != null) {
        json.writeStartObject();
        json.writeStringField("verdict", bar.verdict());
        json.writeStringField("what", bar.what());
        json.writeStringField(
            "found",
            Numbers.ratio(bar.found()) + ": " + ratio.detail().replace(" / ", " against "));
        json.writeEndObject();
      }
    }
    json.writeEndArray();
  }

  /** Writes the metrics of a load run as fields of the current object. */
  public static void metrics(JsonGenerator json, LoadMetrics metrics) throws IOException {
    number(json, "opsPerSecond", metrics.rate());
    number(json, "p50Micros", metrics.p50());
    number(json, "p95Micros", metrics.p95());
    number(json, "p99Micros", metrics.p99());
    number(json, "maxMicros", metrics.max());
    number(json, "serverCpuMicrosPerOp", metrics.serverMicros());
    number(json, "clientCpuMicrosPerOp", metrics.clientMicros());
    json.writeNumberField("errors", metrics.errors());
    problem(json, metrics.problem());
  }

  /** Writes the field {@code problem} unless the value is null. */
  public static void problem(JsonGenerator json, @Nullable String problem) throws IOException {
    if (problem != null) {
      json.writeStringField("problem", problem);
    }
  }

  /** Writes a number field unless the value is NaN, which JSON cannot represent. */
  public static void number(JsonGenerator json, String name, double value) throws IOException {
    if (!Double.isNaN(value)) {
      json.writeNumberField(name, value);
    }
  }
}
