package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a time to live, given as a number of seconds or as a string such as {@code "5m"}. */
public final class JsonTtl {
  static final String EXPECTED =
      "a positive number of seconds or a duration such as \"500ms\", \"30s\", \"5m\", \"2h\" or"
          + " \"7d\"";

  private static final Pattern TIME = Pattern.compile("([0-9]{1,12})(ms|s|m|h|d)");

  private JsonTtl() {}

  /** Reads the parser's current value; returns null unless it is a positive duration. */
  static @Nullable Duration read(JsonParser json) throws IOException {
    Duration time = null;
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      time = parse(json.getText());
    } else if (JsonFields.isLong(json)) {
      time = Duration.ofSeconds(json.getLongValue());
    }
    return time == null || time.isNegative() || time.isZero() ? null : time;
  }

  /** Parses a duration such as {@code "5m"}; returns null if it is malformed. */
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
