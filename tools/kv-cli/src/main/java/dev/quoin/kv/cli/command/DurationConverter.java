package dev.quoin.kv.cli.command;

import dev.quoin.kv.spi.internal.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration such as {@code 90s} or {@code 5m}. A number without a unit means seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

  @Override
  public Duration convert(String text) {
    return parse(text, "");
  }

  /** Parses a positive duration. {@code alternatives} names other valid values in the error. */
  public static Duration parse(String text, String alternatives) {
    Duration time = Units.duration(text, ChronoUnit.SECONDS);
    if (time == null || time.isNegative() || time.isZero()) {
      throw new TypeConversionException(
          text
              + " (expected: a number followed by ms, s, m, h or d, such as 5m"
              + alternatives
              + ")");
    }
    return time;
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

  /**
   * Parses a duration in which a number without a unit means days. The command checks the range.
   */
  public static final class Days implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Duration time = Units.duration(text, ChronoUnit.DAYS);
      if (time == null) {
        throw new TypeConversionException(
            text + " (expected: a number of days, or a duration such as 48h)");
      }
      return time;
    }
  }
}
