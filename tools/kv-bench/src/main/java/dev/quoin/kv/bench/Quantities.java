package dev.quoin.kv.bench;

import dev.quoin.kv.bench.workload.ValueSizes;
import dev.quoin.kv.spi.internal.Units;
import java.math.BigDecimal;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converters that let numeric options accept units. A number alone is already in the option's unit.
 * The command checks the range.
 */
public final class Quantities {
  private Quantities() {}

  /** Converts to bytes. */
  public static final class InBytes implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return whole(text, size(text, 1), "bytes");
    }
  }

  /** Converts a size, or two with a hyphen between them, to a range of bytes. */
  public static final class InByteRange implements ITypeConverter<ValueSizes> {
    @Override
    public ValueSizes convert(String text) {
      String[] ends = text.split("(?<=.)-", 2);
      InBytes bytes = new InBytes();
      return new ValueSizes(bytes.convert(ends[0]), bytes.convert(ends[ends.length - 1]));
    }
  }

  /** Converts to whole MiB. */
  public static final class InMib implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return whole(text, size(text, 1 << 20), "MiB");
    }
  }

  /** Converts to whole milliseconds. */
  public static final class InMillis implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return whole(text, time(text, 1), "milliseconds");
    }
  }

  /** Converts to whole seconds. */
  public static final class InWholeSeconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return whole(text, time(text, 1000), "seconds");
    }
  }

  /** Converts to seconds. */
  public static final class InSeconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return time(text, 1000);
    }
  }

  /** Converts to minutes. */
  public static final class InMinutes implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return time(text, 60_000);
    }
  }

  private static double size(String text, double unitBytes) {
    Long bytes = text.matches(".*\\p{Alpha}\\h*") ? Units.bytes(text) : null;
    return bytes == null ? number(text, "4MiB") : bytes / unitBytes;
  }

  private static double time(String text, double unitMillis) {
    Duration time = Units.duration(text, null);
    return time == null ? number(text, "500ms, 90s, 5m or 1h") : time.toMillis() / unitMillis;
  }

  private static double number(String text, String example) {
    try {
      return new BigDecimal(text).doubleValue();
    } catch (NumberFormatException e) {
      throw new TypeConversionException(
          text + " (expected: a number, with or without a unit, such as " + example + ")");
    }
  }

  private static int whole(String text, double value, String unit) {
    if (value != (int) value) {
      throw new TypeConversionException(
          text + " (expected: a whole number of " + unit + " below 2^31)");
    }
    return (int) value;
  }
}
