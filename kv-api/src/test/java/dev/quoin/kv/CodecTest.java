package dev.quoin.kv;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CodecTest {
  @Test
  void utf8CodecRoundTripsTextAndRejectsInvalidBytes() {
    for (String text : List.of("", "a", "é€😀", "\uFFFD")) {
      assertThat(Codec.utf8().decode(Codec.utf8().encode(text))).isEqualTo(text);
    }
    assertThatThrownBy(() -> Codec.utf8().decode(Bytes.copyOf(new byte[] {'a', (byte) 0xC3})))
        .hasMessage("the bytes are not valid UTF-8");
  }

  @Test
  void int64CodecAcceptsOnlyCanonicalDecimalText() {
    assertThat(Codec.int64().encode(Long.MIN_VALUE)).isEqualTo(utf8("-9223372036854775808"));
    assertThat(Codec.int64().decode(utf8("-7"))).isEqualTo(-7);
    for (String invalid : List.of("", "+7", "07", " 7", "-0", "٧", "9223372036854775808", "7.0")) {
      assertThatThrownBy(() -> Codec.int64().decode(utf8(invalid)))
          .as(invalid)
          .isInstanceOf(NumberFormatException.class);
    }
  }

  @Test
  void orderedInt64EncodingSortsInNumericOrder() {
    Codec<Long> codec = Codec.orderedInt64();
    List<Long> numbers = List.of(Long.MIN_VALUE, -256L, -1L, 0L, 9L, 10L, 256L, Long.MAX_VALUE);
    List<Bytes> keys = numbers.stream().map(codec::encode).toList();
    assertThat(keys).isSorted();
    assertThat(keys.stream().map(codec::decode)).isEqualTo(numbers);
    assertThatThrownBy(() -> codec.decode(utf8("7"))).hasMessage("length: 1 bytes (expected: 8)");
  }

  @Test
  void codecDerivedWithMapRoundTripsAUuidThroughTheUtf8Codec() {
    Codec<UUID> codec = Codec.utf8().map(UUID::fromString, UUID::toString);
    UUID id = new UUID(1, 2);
    assertThat(codec.encode(id)).isEqualTo(utf8("00000000-0000-0001-0000-000000000002"));
    assertThat(codec.decode(codec.encode(id))).isEqualTo(id);
    assertThat(Stream.of(utf8("a"), Bytes.EMPTY).map(Codec.bytes()::decode))
        .containsExactly(utf8("a"), Bytes.EMPTY);
  }
}
