package dev.quoin.kv.spi.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BinaryTest {
  private static final Bytes LONG = Bytes.copyOf(new byte[300]);

  @Test
  void binaryFieldsOfEveryTypeRoundTripInOrder() {
    Bytes written =
        new BinaryWriter()
            .octet(0x1FF)
            .number(0)
            .number(127)
            .number(128)
            .number(-1)
            .number(1)
            .bytes(LONG)
            .optional(null)
            .optional(Bytes.EMPTY)
            .text("grün")
            .version(new Version(300, -1))
            .finish();
    BinaryReader in = new BinaryReader(written, "sample");
    assertThat(in.octet()).isEqualTo(0xFF);
    assertThat(in.number()).isEqualTo(0);
    assertThat(in.number("n", 0, 127)).isEqualTo(127);
    assertThat(in.number()).isEqualTo(128);
    assertThat(in.number()).isEqualTo(-1);
    assertThat(in.flag("f")).isTrue();
    assertThat(in.bytes("b", 300)).isEqualTo(LONG);
    assertThat(in.optional("o", 9)).isNull();
    assertThat(in.optional("o", 0)).isEqualTo(Bytes.EMPTY);
    assertThat(in.text("t", 5)).isEqualTo("grün");
    assertThat(in.remaining()).isEqualTo(7);
    assertThat(in.version()).isEqualTo(new Version(300, -1));
    in.end();
  }

  @Test
  void varintAndLengthPrefixEncodingMatchesGoldenBytes() {
    Bytes written = new BinaryWriter().number(300).text("k").optional(Bytes.utf8("v")).finish();
    assertThat(HexFormat.of().formatHex(written.toByteArray())).isEqualTo("ac02" + "016b" + "0276");
  }

  @ParameterizedTest
  @CsvSource({
    "'', unexpected end of input",
    "80, unexpected end of input",
    "8000, a varint is not in its shortest form",
    "ffffffffffffffffff02, a varint is longer than 64 bits",
    "ffffffffffffffffffff01, a varint is longer than 64 bits",
  })
  void malformedVarintsAreRejected(String hex, String message) {
    assertRejected(hex, BinaryReader::number, message);
  }

  @Test
  void binaryReaderRejectsOutOfRangeTruncatedAndTrailingData() {
    assertRejected("05", in -> in.number("n", 1, 4), "n: 5 (expected: 1 to 4)");
    assertRejected("02", in -> in.flag("f"), "f: 2 (expected: 0 to 1)");
    assertRejected(
        "036162", in -> in.bytes("b", 9), "b of 3 bytes is truncated: only 2 bytes remain");
    assertRejected("036162", in -> in.bytes("b", 2), "b of 3 bytes (expected: <= 2)");
    assertRejected(
        "ffffffffffffffffff01", in -> in.bytes("b", 2), "b of 18446744073709551615 bytes");
    assertRejected("0461", in -> in.optional("o", 2), "o of 3 bytes (expected: <= 2)");
    assertRejected("02c328", in -> in.text("t", 2), "t: \\xc3( (expected: UTF-8)");
    assertRejected("018080808010", in -> in.version(), "ordinal: 4294967296 (expected: 32 bits)");
    assertRejected(
        "0100", BinaryReader::end, "malformed sample at byte 0: 2 unexpected trailing bytes");
  }

  private static void assertRejected(String hex, Consumer<BinaryReader> read, String message) {
    BinaryReader in = new BinaryReader(Bytes.copyOf(HexFormat.of().parseHex(hex)), "sample");
    assertThatThrownBy(() -> read.accept(in))
        .hasMessageContaining(message)
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}
