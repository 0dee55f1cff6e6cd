package dev.quoin.kv.bench.report;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.bench.workload.Measurement;
import java.io.IOException;
import java.io.Writer;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Writes the engine benchmark's report as JSON. */
public final class JsonReport {
  private JsonReport() {}

  /** Writes the report without closing the writer. */
  public static void write(
      Writer target,
      Map<String, String> header,
      Map<String, String> settings,
      Collection<Measurement> measurements,
      Medians medians,
      List<Ratio> ratios)
      throws IOException {
    try (JsonGenerator json = MeasurementJson.FACTORY.createGenerator(target)) {
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      json.useDefaultPrettyPrinter();
      json.writeStartObject();
      JsonParts.texts(json, "header", header);
      JsonParts.texts(json, "settings", settings);
      rows(json, "measurements", measurements);
      rows(json, "medians", medians.rows());
      JsonParts.ratios(json, ratios);
      json.writeEndObject();
    }
  }

  private static void rows(JsonGenerator json, String name, Collection<Measurement> rows)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Measurement row : rows) {
      MeasurementJson.write(json, row);
    }
    json.writeEndArray();
  }
}
