package dev.quoin.kv.listener.json;

import dev.quoin.kv.spi.internal.Units;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Parses a time to live, given as a number of seconds or as a string such as {@code "5m"}. */
public final class JsonTtl {
  static final String EXPECTED =
      "a positive number of seconds or a duration such as \"500ms\", \"30s\", \"5m\", \"2h\" or"
          + " \"7d\"";

  private JsonTtl() {}

  /** Reads the parser's current value; returns null unless it is a positive duration. */
  static @Nullable Duration read(JsonParser json) {
    Duration time = null;
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      time = parse(json.getString());
    } else if (JsonFields.isLong(json)) {
      time = Duration.ofSeconds(json.getLongValue());
    }
    return time == null || time.isNegative() || time.isZero() ? null : time;
  }

  /** Parses a duration such as {@code "5m"}; returns null if it is malformed or negative. */
  public static @Nullable Duration parse(String text) {
    Duration time = Units.duration(text, null);
    return time == null || time.isNegative() ? null : time;
  }
}
