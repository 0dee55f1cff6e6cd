package dev.quoin.kv.opener.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Reads the {@link SampleObjects} that preview 14 wrote on Java 17. */
@Tag("compatibility")
final class ReleasedObjectsTest {
  private static final Map<String, String> ZONED_KEYS =
      Map.of(
          "TimeZone", "umx8PwXlqDL9Hb6H35nVtjoQt2ba986cFRCFZySJlSI",
          "Calendar", "h_YIeNvdJcv6eXHVTiwnH2vjIKkOrdDY_zy1EpGyDew");

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "objects-of-java-17.tsv", delimiter = '\t', maxCharsPerColumn = 20_000)
  void valueIsReadAndItsKeyDoesNotDependOnTheJdk(String name, String releasedKey, String value) {
    Object read = SampleObjects.CODEC.decode(Bytes.copyOf(Base64.getDecoder().decode(value)));
    Object created = SampleObjects.zoned().getOrDefault(name, SampleObjects.stable().get(name));

    // The time zone that is read has the transitions of Java 17, so it need not equal ours.
    if (!ZONED_KEYS.containsKey(name)) {
      assertThat(read).isEqualTo(created);
    }
    String key = ZONED_KEYS.getOrDefault(name, releasedKey);
    assertThat(ObjectKeys.digest(created)).isEqualTo(key);
    assertThat(ObjectKeys.digest(read)).isEqualTo(key);
  }
}
