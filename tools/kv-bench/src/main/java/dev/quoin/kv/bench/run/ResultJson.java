package dev.quoin.kv.bench.run;

import java.io.StringWriter;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/** Converts a result to and from JSON. Child processes and report files use the same format. */
public final class ResultJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Writes some JSON. */
  @FunctionalInterface
  public interface Content {
    void write(JsonGenerator json);
  }

  private ResultJson() {}

  /** Returns a JSON object with the given fields, on one line. */
  public static String object(Content fields) {
    return object(ObjectWriteContext.empty(), fields);
  }

  /** Returns a JSON object with the given fields, each on its own line. */
  public static String indentedObject(Content fields) {
    return object(
        new ObjectWriteContext.Base() {
          @Override
          public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter();
          }
        },
        fields);
  }

  private static String object(ObjectWriteContext context, Content fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(context, text)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    }
    return text.toString();
  }

  /** Writes the results as an array field. */
  public static void array(JsonGenerator json, String name, List<Result> results) {
    json.writeArrayPropertyStart(name);
    for (Result result : results) {
      json.writeStartObject();
      fields(json, result);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /** Writes a result as fields of the current object. */
  public static void fields(JsonGenerator json, Result result) {
    for (Map.Entry<Label, Object> label : result.labels().entrySet()) {
      json.writeName(label.getKey().key());
      switch (label.getValue()) {
        case Number number -> json.writeNumber(number.toString());
        case Object text -> json.writeString(text.toString());
      }
    }
    json.writeNumberProperty("repeat", result.round());
    if (result.problem() != null) {
      json.writeStringProperty("problem", result.problem());
    }
    for (Metric metric : result.metrics().keySet()) {
      if (metric.unit() == Metric.Unit.TOTAL) {
        json.writeNumberProperty(metric.key(), (long) result.get(metric));
      } else {
        json.writeNumberProperty(metric.key(), result.get(metric));
      }
    }
  }

  /** Writes a number field unless the value is NaN, which JSON cannot represent. */
  public static void number(JsonGenerator json, String name, double value) {
    if (!Double.isNaN(value)) {
      json.writeNumberProperty(name, value);
    }
  }

  /** Parses an object with the {@link #fields} of a result. */
  public static Result parse(String object) {
    Map<String, Object> fields = new HashMap<>();
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), object)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = json.currentName();
        fields.put(name, json.nextToken().isNumeric() ? json.getNumberValue() : json.getString());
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
