package dev.quoin.kv.bench.report;

import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Rates;
import java.util.Locale;

/** Formats numbers for reports. NaN is shown as a dash. */
public final class Numbers {
  public static final String NONE = "—";

  private Numbers() {}

  /** Formats a count with three significant digits and the suffix K or M. */
  public static String count(double value) {
    if (Double.isNaN(value)) {
      return NONE;
    }
    if (value >= 999_500) {
      return digits(value / 1e6) + "M";
    }
    return value >= 1_000 ? digits(value / 1e3) + "K" : digits(value);
  }

  /** Formats a number with about three significant digits. */
  public static String digits(double value) {
    if (Double.isNaN(value)) {
      return NONE;
    }
    double size = Math.abs(value);
    int decimals = size >= 99.95 ? 0 : size >= 9.995 ? 1 : 2;
    return String.format(Locale.ROOT, "%." + decimals + "f", value);
  }

  /** Formats a metric in the unit that its heading states. */
  public static String of(Metric metric, double value) {
    return switch (metric.unit()) {
      case PLAIN -> digits(value);
      case COUNT -> count(value);
      case TOTAL -> Double.isNaN(value) ? NONE : Long.toString((long) value);
      case RATIO -> ratio(value);
      case PERCENT -> digits(value * 100);
      case MILLIS -> digits(value * 1000);
      case MIB -> digits(value / (1 << 20));
    };
  }

  /** Formats a ratio, such as {@code 1.25x}. */
  public static String ratio(double value) {
    return Double.isNaN(value) ? NONE : digits(value) + "x";
  }

  /** Formats a ratio with its range, such as {@code 1.25x (1.10–1.42)}. */
  public static String ratio(Rates rates) {
    if (Double.isNaN(rates.ratio())) {
      return NONE;
    }
    return "%s (%s)"
        .formatted(
            ratio(rates.ratio()),
            Double.isNaN(rates.noise())
                ? "once"
                : digits(rates.low()) + "–" + digits(rates.high()));
  }
}
