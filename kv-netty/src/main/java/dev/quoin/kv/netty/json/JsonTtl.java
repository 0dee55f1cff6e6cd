package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How long an entry is to live: a number of seconds, or a text such as {@code "5m"}. */
public final class JsonTtl {
  static final String EXPECTED =
      "seconds, or a time such as \"500ms\", \"30s\", \"5m\", \"2h\", \"7d\"";

  private static final Pattern TIME = Pattern.compile("([0-9]{1,12})(ms|s|m|h|d)");

  private JsonTtl() {}

  /** Reads the value that the parser is at; returns null if it is no time, or none above 0. */
  static @Nullable Duration read(JsonParser json) throws IOException {
    Duration time = null;
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      time = parse(json.getText());
    } else if (json.currentToken() == JsonToken.VALUE_NUMBER_INT
        && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      time = Duration.ofSeconds(json.getLongValue());
    }
    return time == null || time.isNegative() || time.isZero() ? null : time;
  }

  /** Returns the time that a text such as {@code "5m"} says, or null if it says none. */
  public static @Nullable Duration parse(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long count = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> Duration.ofMillis(count);
      case "s" -> Duration.ofSeconds(count);
      case "m" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      default -> Duration.ofDays(count);
    };
  }
}
