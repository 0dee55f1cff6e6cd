package dev.quoin.kv.spi.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The grammar of sizes and durations: a decimal number, optional spaces and a unit. Units mean what
 * they mean in HOCON. The caller checks the range, including the sign.
 */
public final class Units {
  private static final Pattern QUANTITY =
      Pattern.compile("\\h*([-+]?\\d{1,19}(?:\\.\\d{1,9})?)\\h*([a-zA-Z]*)\\h*");

  private Units() {}

  /**
   * Parses a duration such as {@code 500ms}, {@code 1.5 hours} or {@code PT5S}, to the nearest
   * millisecond. Case is ignored, but the unit {@code M} is rejected because it could mean months.
   *
   * @param bareUnit the unit of a number that has none, or null to require a unit
   * @return null if the text is malformed, overflows, or is not zero but rounds to zero
   */
  public static @Nullable Duration duration(String text, @Nullable ChronoUnit bareUnit) {
    Matcher parts = QUANTITY.matcher(text);
    if (!parts.matches()) {
      return isoDuration(text.strip());
    }
    ChronoUnit unit =
        switch (parts.group(2).toLowerCase(Locale.ROOT)) {
          case "" -> bareUnit;
          case "ms", "milli", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
          case "s", "second", "seconds" -> ChronoUnit.SECONDS;
          case "m" -> parts.group(2).equals("M") ? null : ChronoUnit.MINUTES;
          case "minute", "minutes" -> ChronoUnit.MINUTES;
          case "h", "hour", "hours" -> ChronoUnit.HOURS;
          case "d", "day", "days" -> ChronoUnit.DAYS;
          default -> null;
        };
    Long millis = unit == null ? null : multiply(parts.group(1), unit.getDuration().toMillis());
    return millis == null ? null : Duration.ofMillis(millis);
  }

  private static @Nullable Duration isoDuration(String text) {
    try {
      Duration exact = Duration.parse(text);
      long millis =
          exact
              .plusNanos(exact.isNegative() ? -500_000 : 500_000)
              .truncatedTo(ChronoUnit.MILLIS)
              .toMillis();
      return millis == 0 && !exact.isZero() ? null : Duration.ofMillis(millis);
    } catch (DateTimeParseException | ArithmeticException e) {
      return null;
    }
  }

  /**
   * Parses a size such as {@code 4096} or {@code 1.5 GiB}, to the nearest byte. The case of the
   * unit is ignored.
   *
   * @return null if the text is malformed, overflows, or is not zero but rounds to zero
   */
  public static @Nullable Long bytes(String text) {
    Matcher parts = QUANTITY.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long unit =
        switch (parts.group(2).toLowerCase(Locale.ROOT)) {
          case "", "b", "byte", "bytes" -> 1;
          case "k", "ki", "kib", "kibibyte", "kibibytes" -> 1L << 10;
          case "m", "mi", "mib", "mebibyte", "mebibytes" -> 1L << 20;
          case "g", "gi", "gib", "gibibyte", "gibibytes" -> 1L << 30;
          case "t", "ti", "tib", "tebibyte", "tebibytes" -> 1L << 40;
          case "kb", "kilobyte", "kilobytes" -> 1_000;
          case "mb", "megabyte", "megabytes" -> 1_000_000;
          case "gb", "gigabyte", "gigabytes" -> 1_000_000_000;
          case "tb", "terabyte", "terabytes" -> 1_000_000_000_000L;
          default -> 0;
        };
    return unit == 0 ? null : multiply(parts.group(1), unit);
  }

  private static @Nullable Long multiply(String number, long unit) {
    BigDecimal exact = new BigDecimal(number).multiply(BigDecimal.valueOf(unit));
    BigDecimal rounded = exact.setScale(0, RoundingMode.HALF_UP);
    // Zero often turns a feature off, so a small value must not become zero.
    if (rounded.signum() != exact.signum() || rounded.toBigInteger().bitLength() >= Long.SIZE) {
      return null;
    }
    return rounded.longValue();
  }

  /** Formats a size for a message, as in {@code 12.5 MiB}. */
  public static String size(long bytes) {
    return bytes < 1 << 20
        ? (bytes + 1023) / 1024 + " KiB"
        : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }

  /** Formats a duration for a message, as in {@code 3.2 s}. */
  public static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }
}
