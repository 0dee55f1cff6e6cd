package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Invalid UTF-8 must be rejected, never decoded with replacement characters. */
final class FrameReaderTest {
  private static @Nullable String decodeStrictly(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static @Nullable String read(byte[] bytes, Function<FrameReader, String> decoder) {
    ByteBuf buffer = Unpooled.buffer().writeByte(bytes.length).writeBytes(bytes);
    FrameReader reader = new FrameReader();
    reader.beginFields(buffer, buffer.readableBytes());
    try {
      return decoder.apply(reader);
    } catch (KvException e) {
      assertThat(e).hasMessage("malformed frame: a string is not valid UTF-8");
      return null;
    }
  }

  @Test
  void stringDecodingAgreesWithTheStrictUtf8Decoder() {
    Random random = new Random(Seeds.next("invalid UTF-8"));
    // The boundary bytes of UTF-8 sequences, and one letter.
    int[] edges = {
      'a', 0x7F, 0x80, 0x8F, 0x90, 0x9F, 0xA0, 0xBF, 0xC0, 0xC1, 0xC2, 0xDF, 0xE0, 0xE1, 0xEC, 0xED,
      0xEE, 0xEF, 0xF0, 0xF1, 0xF3, 0xF4, 0xF5, 0xFF
    };
    for (int round = 0; round < Seeds.rounds(50_000); round++) {
      byte[] bytes = new byte[1 + random.nextInt(5)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) edges[random.nextInt(edges.length)];
      }
      assertThat(read(bytes, FrameReader::text)).isEqualTo(decodeStrictly(bytes));
      assertThat(read(bytes, FrameReader::name)).isEqualTo(decodeStrictly(bytes));
    }
  }
}
