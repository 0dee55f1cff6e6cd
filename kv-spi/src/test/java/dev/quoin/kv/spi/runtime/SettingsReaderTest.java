package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReaderTest {
  private final List<Object> read = new ArrayList<>();

  private SettingsReader settings(String... namesAndValues) {
    Map<String, String> map =
        namesAndValues.length == 0
            ? Map.of()
            : namesAndValues.length == 2
                ? Map.of(namesAndValues[0], namesAndValues[1])
                : Map.of(
                    namesAndValues[0], namesAndValues[1], namesAndValues[2], namesAndValues[3]);
    return new SettingsReader("engine toy", map);
  }

  private void readAll(SettingsReader settings) {
    settings
        .number("bytes", read::add)
        .smallNumber("files", read::add)
        .decimal("ratio", read::add)
        .flag("fast", read::add)
        .choice("colour", Map.of("red", "r", "green", "g"), read::add)
        .end();
  }

  private static void assertRejected(ThrowingCallable call, String message) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessage(message);
  }

  @Test
  void settingsReaderParsesPresentSettingsAndSkipsAbsentOnes() {
    readAll(settings("bytes", "5000000000", "fast", "true"));
    readAll(settings("files", "-7", "ratio", "0.5"));
    readAll(settings("colour", "green"));
    readAll(settings());
    assertThat(read).containsExactly(5_000_000_000L, true, -7, 0.5, "g");
  }

  @Test
  void unparsableSettingValuesAreRejected() {
    assertRejected(
        () -> readAll(settings("bytes", "many")), "bytes: many (expected: a whole number)");
    assertRejected(
        () -> readAll(settings("files", "5000000000")),
        "files: 5000000000 (expected: -2147483648 to 2147483647)");
    assertRejected(() -> readAll(settings("ratio", "half")), "ratio: half (expected: a number)");
    assertRejected(() -> readAll(settings("fast", "yes")), "fast: yes (expected: false or true)");
    assertRejected(
        () -> readAll(settings("colour", "blue")), "colour: blue (expected: green or red)");
  }

  @Test
  void validationErrorNamesTheSettingThatCausedIt() {
    assertRejected(
        () ->
            settings("segment-bytes", "7")
                .number("segment-bytes", n -> SettingsReader.inRange("segmentBytes", n, 8, 9)),
        "setting segment-bytes of engine toy: segmentBytes: 7 (expected: 8 to 9)");
  }

  @Test
  void unknownSettingIsRejectedWithAnErrorThatListsTheValidNames() {
    assertRejected(
        () -> readAll(settings("size", "7")),
        "setting of engine toy: size (expected: one of bytes, colour, fast, files, ratio)");
  }

  @Test
  void settingRangeCheckRejectsValuesOutsideItsInclusiveBounds() {
    assertThat(SettingsReader.inRange("n", 3, 3, 4)).isEqualTo(3);
    assertRejected(() -> SettingsReader.inRange("n", 2, 3, 4), "n: 2 (expected: 3 to 4)");
    assertRejected(() -> SettingsReader.inRange("n", 5, 3, 4), "n: 5 (expected: 3 to 4)");
    assertRejected(
        () -> SettingsReader.inRange("n", 2, 3, Long.MAX_VALUE), "n: 2 (expected: >= 3)");
  }

  @ParameterizedTest
  @CsvSource({
    "4096,4096",
    "4k,4096",
    "64 MiB,67108864",
    "1.5Gi,1610612736",
    "1 TiB,1099511627776",
    "2 kB,2000",
    "2mb,2000000",
    "1 gigabyte,1000000000",
    "1TB,1000000000000",
    "9223372036854775807,9223372036854775807"
  })
  void sizeSettingsAcceptUnitSuffixes(String text, long bytes) {
    settings("x", text).size("x", read::add).end();
    assertThat(read).containsExactly(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "0,PT0S",
    "30,PT30S",
    "20 ms,PT0.02S",
    "1.5s,PT1.5S",
    "2 minutes,PT2M",
    "1 hour,PT1H",
    "5S,PT5S",
    "PT1M5S,PT65S",
    "pt0.0015s,PT0.002S",
    "7d,P7D"
  })
  void durationSettingsAcceptUnitSuffixes(String text, Duration time) {
    settings("x", text).duration("x", ChronoUnit.SECONDS, read::add).end();
    assertThat(read).containsExactly(time);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "m",
        "1,5m",
        "3 weeks",
        "P1M",
        "PT0.0001S",
        "PT9223372036854775807S",
        "0.0001",
        "9223372036854775807m"
      })
  void malformedOrOverflowingSizesAndDurationsAreRejected(String text) {
    assertRejected(
        () -> settings("x", text).size("x", read::add),
        "x: " + text + " (expected: a whole number of bytes, or a size such as 64 MiB)");
    assertRejected(
        () -> settings("x", text).duration("x", ChronoUnit.SECONDS, read::add),
        "x: " + text + " (expected: a duration in ms, s, m, h or d, such as 10s)");
  }

  @Test
  void sizeSettingThatOverflowsAnIntIsRejected() {
    assertThatThrownBy(() -> settings("x", "4 GiB").smallSize("x", read::add))
        .hasMessageStartingWith("x: 4294967296 (expected:");
  }
}
