package dev.quoin.kv.cli.command;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration such as {@code 90s} or {@code 5m}. A number without a unit means seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final Pattern DURATION =
      Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d|)");

  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

  @Override
  public Duration convert(String text) {
    return parse(text, "");
  }

  /** Parses a positive duration. {@code alternatives} names other valid values in the error. */
  public static Duration parse(String text, String alternatives) {
    Matcher matcher = DURATION.matcher(text);
    if (!matcher.matches() || millis(matcher) == 0) {
      throw new TypeConversionException(
          text
              + " (expected: a number followed by ms, s, m, h or d, such as 5m"
              + alternatives
              + ")");
    }
    return Duration.ofMillis(millis(matcher));
  }

  private static long millis(Matcher matcher) {
    Duration unit =
        switch (matcher.group(2)) {
          case "ms" -> Duration.ofMillis(1);
          case "m" -> Duration.ofMinutes(1);
          case "h" -> Duration.ofHours(1);
          case "d" -> Duration.ofDays(1);
          default -> Duration.ofSeconds(1);
        };
    return Math.round(Double.parseDouble(matcher.group(1)) * (double) unit.toMillis());
  }

  /**
   * Parses a duration into seconds. The command must check the range of a number without a unit.
   */
  public static final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return NUMBER.matcher(text).matches()
          ? Double.parseDouble(text)
          : parse(text, "").toMillis() / 1e3;
    }
  }
}
