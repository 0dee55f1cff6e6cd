package dev.quoin.kv.cli.command;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;

/** Parses timestamps as people and databases write them. */
public final class Timestamps {
  private static final DateTimeFormatter SPACED =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .appendPattern("['T'][ ]")
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("[ ]")
          .optionalStart()
          .appendOffset("+HH:MM:ss", "Z")
          .optionalEnd()
          .optionalStart()
          .appendOffset("+HHmm", "UTC")
          .optionalEnd()
          .optionalStart()
          .appendOffset("+HH", "GMT")
          .optionalEnd()
          .toFormatter(Locale.ROOT);

  /** Only the format of instants knows 24:00:00 and leap seconds. */
  private static final DateTimeFormatter FORMAT =
      new DateTimeFormatterBuilder()
          .appendOptional(DateTimeFormatter.ISO_INSTANT)
          .appendOptional(SPACED)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private Timestamps() {}

  /**
   * Parses an ISO 8601 timestamp with a zone offset. A space may replace the {@code T} or precede
   * the offset, which may also be written as {@code UTC}, {@code +02} or {@code +0200}.
   *
   * @throws java.time.format.DateTimeParseException if it is malformed or has no offset
   */
  public static Instant parse(String text) {
    return FORMAT.parse(text.strip(), Instant::from);
  }
}
