package dev.quoin.kv.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.json.SampleKeys.Position;
import dev.quoin.kv.json.SampleKeys.Weights;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares the codec with what preview 14 wrote on Java 17. A key is found only by its bytes. */
final class ReleasedKeysTest {
  private static final Map<String, Bytes> STORED = new HashMap<>();

  @BeforeAll
  static void readSamples() throws IOException {
    try (InputStream in = ReleasedKeysTest.class.getResourceAsStream("keys-of-java-17.tsv")) {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split("\t"))
          .forEach(cells -> STORED.put(cells[0], Bytes.utf8(cells[1])));
    }
    assertThat(STORED).hasSize(SampleKeys.others().size() + SampleKeys.withOtherDigits().size());
  }

  @Test
  void keyWithoutLargeFloatingPointNumbersKeepsItsBytes() {
    SampleKeys.others()
        .forEach((name, key) -> {
          assertThat(codecOf(key).encode(key).toUtf8()).isEqualTo(STORED.get(name).toUtf8());
          assertThat(codecOf(key).decode(STORED.get(name))).as(name).isEqualTo(key);
        });
  }

  /** The changelog's step relies on this: it decodes each key, and encodes it again. */
  @Test
  void keyWithOtherDigitsIsReadAsTheSameObject() {
    SampleKeys.withOtherDigits()
        .forEach((name, key) -> {
          assertThat(codecOf(key).encode(key)).as(name).isNotEqualTo(STORED.get(name));
          assertThat(codecOf(key).decode(STORED.get(name))).as(name).isEqualTo(key);
        });
  }

  @Test
  void numberHasTheFewestDigitsThatIdentifyIt() {
    assertThat(JsonCodec.of(Position.class).encode(new Position(1.2345679E8f, 2e23)).toUtf8())
        .isEqualTo("{\"x\":1.2345679E8,\"y\":2.0E23}");
    Weights weights = new Weights(Map.of(1.2345679E8f, 1), Map.of(2e23, 2));
    assertThat(JsonCodec.of(Weights.class).encode(weights).toUtf8())
        .isEqualTo("{\"floats\":{\"1.2345679E8\":1},\"doubles\":{\"2.0E23\":2}}");
  }

  @SuppressWarnings("unchecked") // It gets only objects of that class.
  private static Codec<Object> codecOf(Object key) {
    return (Codec<Object>) JsonCodec.of(key.getClass());
  }
}
