package dev.quoin.kv.cli.backup;

import dev.quoin.kv.spi.internal.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a rate such as {@code 50MB} or {@code 1GiB/s} into bytes per second. A number without a
 * unit means MiB.
 */
final class RateConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    String size = text.strip().replaceFirst("/s$", "");
    Long bytes = Units.bytes(size.matches(".*\\d") ? size + "MiB" : size);
    if (bytes == null) {
      throw new TypeConversionException(
          text + " (expected: a number of MiB, or a size such as 50MB)");
    }
    return bytes;
  }
}
