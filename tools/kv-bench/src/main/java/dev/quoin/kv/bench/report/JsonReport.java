package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.run.Rounds;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Writes the report of a benchmark as JSON. */
public final class JsonReport {
  private JsonReport() {}

  /** Returns the report, with the benchmark's {@code own} fields beside the common ones. */
  public static String of(
      Map<String, String> header, Rounds rounds, List<Ratio> ratios, ResultJson.Content own) {
    return ResultJson.indentedObject(json -> {
      texts(json, "header", header);
      own.write(json);
      ResultJson.array(json, "measurements", rounds.all());
      ResultJson.array(json, "medians", rounds.medians());
      ratios(json, ratios);
    });
  }

  /** Writes a map of strings as an object field. */
  public static void texts(JsonGenerator json, String name, Map<String, String> values) {
    json.writeObjectPropertyStart(name);
    for (Map.Entry<String, String> value : values.entrySet()) {
      json.writeStringProperty(value.getKey(), value.getValue());
    }
    json.writeEndObject();
  }

  private static void ratios(JsonGenerator json, List<Ratio> ratios) {
    json.writeArrayPropertyStart("ratios");
    for (Ratio ratio : ratios) {
      json.writeStartObject();
      json.writeStringProperty("name", ratio.name());
      ResultJson.number(json, "value", ratio.value());
      ResultJson.number(json, "low", ratio.rates().low());
      ResultJson.number(json, "high", ratio.rates().high());
      json.writeStringProperty("detail", ratio.detail());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
