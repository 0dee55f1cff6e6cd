package dev.quoin.kv.bench.run;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts a result to and from JSON. Child processes and report files use the same format. */
public final class ResultJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Writes some JSON. */
  @FunctionalInterface
  public interface Content {
    void write(JsonGenerator json) throws IOException;
  }

  private ResultJson() {}

  /** Returns a JSON object with the given fields, on one line unless they set a pretty printer. */
  public static String object(Content fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /** Writes the results as an array field. */
  public static void array(JsonGenerator json, String name, List<Result> results)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Result result : results) {
      json.writeStartObject();
      fields(json, result);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /** Writes a result as fields of the current object. */
  public static void fields(JsonGenerator json, Result result) throws IOException {
    for (Map.Entry<Label, Object> label : result.labels().entrySet()) {
      json.writeObjectField(label.getKey().key(), label.getValue());
    }
    json.writeNumberField("repeat", result.round());
    if (result.problem() != null) {
      json.writeStringField("problem", result.problem());
    }
    for (Metric metric : result.metrics().keySet()) {
      if (metric.unit() == Metric.Unit.TOTAL) {
        json.writeNumberField(metric.key(), (long) result.get(metric));
      } else {
        json.writeNumberField(metric.key(), result.get(metric));
      }
    }
  }

  /** Writes a number field unless the value is NaN, which JSON cannot represent. */
  public static void number(JsonGenerator json, String name, double value) throws IOException {
    if (!Double.isNaN(value)) {
      json.writeNumberField(name, value);
    }
  }

  /** Parses an object with the {@link #fields} of a result. */
  public static Result parse(String object) throws IOException {
    Map<String, Object> fields = new HashMap<>();
    try (JsonParser json = FACTORY.createParser(object)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        fields.put(name, json.nextToken().isNumeric() ? json.getNumberValue() : json.getText());
      }
    }
    Map<Label, Object> labels = new EnumMap<>(Label.class);
    for (Label label : Label.values()) {
      labels.compute(label, (key, absent) -> fields.get(label.key()));
    }
    Map<Metric, Double> metrics = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      if (fields.get(metric.key()) instanceof Number value) {
        metrics.put(metric, value.doubleValue());
      }
    }
    int round = (Integer) fields.getOrDefault("repeat", 0);
    return new Result(labels, round, metrics, (String) fields.get("problem"));
  }
}
