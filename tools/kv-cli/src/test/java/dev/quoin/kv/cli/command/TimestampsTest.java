package dev.quoin.kv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {
  @ParameterizedTest
  @CsvSource({
    "2030-06-30T24:00:00Z, 2030-07-01T00:00:00Z",
    "2030-06-30T23:59:60Z, 2030-06-30T23:59:59Z",
    "2030-06-30T12:00:00.5+02:00, 2030-06-30T10:00:00.5Z",
    "2030-06-30T12:00:00+0200, 2030-06-30T10:00:00Z",
    "2030-06-30T12:00:00+02, 2030-06-30T10:00:00Z",
    "2030-06-30T12:00Z, 2030-06-30T12:00:00Z",
    "2030-06-30 12:00:00 UTC, 2030-06-30T12:00:00Z"
  })
  void parsesUsualForms(String text, Instant expected) {
    assertThat(Timestamps.parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2030-06-30T12:00:00", "2030-02-30T12:00:00Z", "2030-02-30 12:00Z"})
  void rejectsTextThatNamesNoInstant(String text) {
    assertThatThrownBy(() -> Timestamps.parse(text)).isInstanceOf(DateTimeParseException.class);
  }
}
