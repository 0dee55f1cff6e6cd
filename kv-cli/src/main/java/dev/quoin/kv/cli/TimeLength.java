package dev.quoin.kv.cli;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads how long something lasts: {@code 90s}, {@code 5m}, or a number of seconds. */
final class TimeLength implements ITypeConverter<Duration> {
  private static final Pattern FORM = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d|)");

  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

  @Override
  public Duration convert(String text) {
    return parse(text, "");
  }

  /**
   * Parses it.
   *
   * @param others what else could stand there, for people
   */
  static Duration parse(String text, String others) {
    Matcher form = FORM.matcher(text);
    if (!form.matches() || millis(form) == 0) {
      throw new TypeConversionException(
          text + " (expected: a number and ms, s, m, h or d, such as 5m" + others + ")");
    }
    return Duration.ofMillis(millis(form));
  }

  private static long millis(Matcher form) {
    Duration unit =
        switch (form.group(2)) {
          case "ms" -> Duration.ofMillis(1);
          case "m" -> Duration.ofMinutes(1);
          case "h" -> Duration.ofHours(1);
          case "d" -> Duration.ofDays(1);
          default -> Duration.ofSeconds(1);
        };
    return Math.round(Double.parseDouble(form.group(1)) * (double) unit.toMillis());
  }

  /** Reads the same forms as seconds. The range of a plain number is left to the command. */
  static final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return NUMBER.matcher(text).matches()
          ? Double.parseDouble(text)
          : parse(text, "").toMillis() / 1e3;
    }
  }
}
