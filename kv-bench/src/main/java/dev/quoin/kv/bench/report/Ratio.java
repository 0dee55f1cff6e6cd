package dev.quoin.kv.bench.report;

/**
 * One result relative to another from the same run.
 *
 * @param name the two results that are compared, as "a / b"
 * @param value the quotient, or NaN if either result is missing
 * @param detail the two values with their unit, or an empty string
 */
public record Ratio(String name, double value, String detail) {
  /** Returns the ratio of two throughputs in operations per second. */
  public static Ratio ofRates(String name, double a, double b) {
    return new Ratio(name, a / b, Numbers.count(a) + " / " + Numbers.count(b) + " ops/s");
  }

  /** Returns the ratio of two times in microseconds. */
  public static Ratio ofMicros(String name, double a, double b) {
    return new Ratio(name, a / b, Numbers.digits(a) + " / " + Numbers.digits(b) + " µs");
  }
}
