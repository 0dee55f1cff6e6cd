package dev.quoin.kv.cli.data;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.cli.command.DurationConverter;
import picocli.CommandLine.ITypeConverter;

/** Parses a time to live such as {@code 90s}, {@code 5m} or {@code never}. */
final class ExpiryConverter implements ITypeConverter<Expiry> {
  @Override
  public Expiry convert(String text) {
    return text.equals("never")
        ? Expiry.NEVER
        : Expiry.after(DurationConverter.parse(text, "; or never"));
  }
}
