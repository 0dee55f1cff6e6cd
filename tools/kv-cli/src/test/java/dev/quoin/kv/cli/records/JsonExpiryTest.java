package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads the spellings of an expiry time from JSON Lines. */
class JsonExpiryTest {
  private static FileRecord parse(String time) {
    return JsonRecords.parse(
        Bytes.utf8("{\"key\":\"a\",\"value\":\"1\",\"expires\":\"%s\"}".formatted(time)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2031-03-04T12:00:00Z",
        "2031-03-04 12:00:00Z",
        "2031-03-04 12:00Z",
        "2031-03-04 12:00:00 GMT",
        "2031-03-04 12:00:00.000 UTC",
        "2031-03-04 14:00:00+02",
        "2031-03-04 06:30:00 -0530",
        "2031-03-04t13:00:00+01:00"
      })
  void timeWithAZoneIsAccepted(String time) {
    assertThat(parse(time).expiry()).isEqualTo(Expiry.at(Instant.parse("2031-03-04T12:00:00Z")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2031-03-04 12:00:00",
        "2031-03-04",
        "2031-02-30T12:00:00Z",
        "04/03/2031 12:00:00Z"
      })
  void ambiguousTimeIsRejected(String time) {
    assertThatThrownBy(() -> parse(time)).hasMessageContaining("a timestamp with a time zone");
  }
}
