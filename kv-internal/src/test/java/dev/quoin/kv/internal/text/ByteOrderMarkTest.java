package dev.quoin.kv.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteOrderMarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE"})
  void decodeUsesTheEncodingOfTheMarkAndRemovesOnlyTheLeadingOne(Charset charset) {
    assertThat(ByteOrderMark.decode("\uFEFFé\uFEFFa".getBytes(charset))).isEqualTo("é\uFEFFa");
    assertThat(ByteOrderMark.decode("\uFEFF".getBytes(charset))).isEmpty();
  }

  @Test
  void decodeReadsTextWithoutAMarkAsUtf8() {
    assertThat(ByteOrderMark.decode("é".getBytes(UTF_8))).isEqualTo("é");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ff", "ffff", "fe41", "efbb", "efbb41"})
  void incompleteMarkIsNoMark(String hex) {
    assertThat(ByteOrderMark.of(HexFormat.of().parseHex(hex))).isEqualTo(ByteOrderMark.NONE);
  }
}
