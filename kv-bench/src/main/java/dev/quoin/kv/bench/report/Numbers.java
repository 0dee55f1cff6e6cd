package dev.quoin.kv.bench.report;

import java.util.Locale;

/** Formats numbers for reports. NaN is shown as a dash. */
public final class Numbers {
  static final String NONE = "—";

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

  /** Formats a number of bytes in MiB. */
  static String mebibytes(double bytes) {
    return Double.isNaN(bytes) ? NONE : digits(bytes / (1 << 20));
  }

  /** Formats a fraction as a percentage, without the percent sign. */
  static String percent(double share) {
    return Double.isNaN(share) ? NONE : digits(share * 100);
  }

  /** Formats a ratio, such as {@code 1.25x}. */
  public static String ratio(double value) {
    return Double.isNaN(value) ? NONE : digits(value) + "x";
  }
}
