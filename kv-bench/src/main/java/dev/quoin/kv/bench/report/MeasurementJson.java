package dev.quoin.kv.bench.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.Metric;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * Converts a measurement to and from JSON. Child processes and report files use the same format.
 */
public final class MeasurementJson {
  static final JsonFactory FACTORY = new JsonFactory();

  private MeasurementJson() {}

  /** Returns the measurement as one line of JSON. */
  public static String line(Measurement measurement) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      write(json, measurement);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  static void write(JsonGenerator json, Measurement measurement) throws IOException {
    json.writeStartObject();
    json.writeStringField("contender", measurement.contender());
    json.writeStringField("workload", measurement.workload());
    json.writeNumberField("valueBytes", measurement.valueBytes());
    json.writeStringField("durability", measurement.durability().name());
    json.writeNumberField("threads", measurement.threads());
    json.writeNumberField("repeat", measurement.repeat());
    JsonParts.problem(json, measurement.problem());
    for (Map.Entry<Metric, Double> metric : measurement.metrics().entrySet()) {
      JsonParts.number(json, metric.getKey().key(), metric.getValue());
    }
    json.writeEndObject();
  }

  /** Parses a line written by {@link #line}. */
  public static Measurement parse(String line) throws IOException {
    Map<String, String> texts = new HashMap<>();
    Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
    try (JsonParser json = FACTORY.createParser(line)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        JsonToken value = json.nextToken();
        if (value == JsonToken.VALUE_STRING || isIdentity(name)) {
          texts.put(name, json.getText());
        } else {
          metrics.put(Metric.of(name), json.getDoubleValue());
        }
      }
    }
    return new Measurement(
        text(texts, "contender"),
        text(texts, "workload"),
        Integer.parseInt(text(texts, "valueBytes")),
        Durability.valueOf(text(texts, "durability")),
        Integer.parseInt(text(texts, "threads")),
        Integer.parseInt(text(texts, "repeat")),
        metrics,
        texts.get("problem"));
  }

  private static boolean isIdentity(String name) {
    return name.equals("valueBytes") || name.equals("threads") || name.equals("repeat");
  }

  private static String text(Map<String, String> texts, String name) throws IOException {
    String value = texts.get(name);
    if (value == null) {
      throw new IOException("the measurement has no field " + name);
    }
    return value;
  }
}
