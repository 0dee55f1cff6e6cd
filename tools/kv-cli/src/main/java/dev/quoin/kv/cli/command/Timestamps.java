package dev.quoin.kv.cli.command;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;

/** Parses timestamps as people and databases write them. */
public final class Timestamps {
  private Timestamps() {}

  /**
   * Parses an ISO 8601 timestamp with a zone offset. A space may replace the {@code T} or precede
   * the offset, which may also be written as {@code UTC}, {@code +02} or {@code +0200}.
   *
   * @throws java.time.format.DateTimeParseException if it is malformed or has no offset
   */
  public static Instant parse(String text) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replaceFirst(" ?(UTC|GMT|Z)$", "Z")
            .replaceFirst("(:[\\d.]+) ?([+-]\\d\\d):?(\\d\\d)$", "$1$2:$3")
            .replaceFirst("(:[\\d.]+) ?([+-]\\d\\d)$", "$1$2:00")
            .replace(' ', 'T');
    // Only Instant accepts leap seconds and 24:00:00, and only OffsetDateTime omitted seconds.
    return iso.matches(".*T\\d\\d:\\d\\d:.*")
        ? Instant.parse(iso)
        : OffsetDateTime.parse(iso).toInstant();
  }
}
