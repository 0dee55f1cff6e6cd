package dev.quoin.kv.server.access;

import com.typesafe.config.ConfigUtil;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats strings, numbers and lists of strings as a JSON object on one line. */
final class JsonLine {
  private JsonLine() {}

  static String of(Map<String, Object> fields) {
    return fields.entrySet().stream()
        .map(field -> ConfigUtil.quoteString(field.getKey()) + ":" + value(field.getValue()))
        .collect(Collectors.joining(",", "{", "}\n"));
  }

  private static String value(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(JsonLine::value).collect(Collectors.joining(",", "[", "]"));
    }
    return value instanceof Number ? value.toString() : ConfigUtil.quoteString(value.toString());
  }
}
