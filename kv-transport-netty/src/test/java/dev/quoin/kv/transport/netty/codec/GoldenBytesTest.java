package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Pins the encoding of version 1 of the protocol. A failure means that clients and nodes of
 * different builds are no longer compatible.
 */
final class GoldenBytesTest {
  private static final Map<String, String> GOLDEN = GoldenFile.hexByName();

  @TestFactory
  Iterable<DynamicTest> everyMessageEncodesToItsGoldenBytesAndDecodesBack() {
    return Samples.all().entrySet().stream()
        .map(
            sample ->
                DynamicTest.dynamicTest(
                    sample.getKey(), () -> check(sample.getKey(), sample.getValue())))
        .toList();
  }

  private static void check(String name, Object sample) {
    ByteBuf written = SampleCodec.write(sample);
    String hex = ByteBufUtil.hexDump(written);
    assertThat(hex).as(name).isEqualTo(GOLDEN.get(name));
    ByteBuf golden = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
    Object read = SampleCodec.readAs(sample, golden);
    assertThat(golden.isReadable()).as("unread bytes remain").isFalse();
    if (sample instanceof KvException failure) {
      KvException found = (KvException) read;
      assertThat(found.code()).isEqualTo(failure.code());
      assertThat(found.outcome()).isEqualTo(failure.outcome());
      assertThat(found).hasMessage(failure.getMessage());
    } else {
      assertThat(read)
          .usingRecursiveComparison()
          .withEqualsForType(Bytes::equals, Bytes.class)
          .isEqualTo(sample);
    }
    assertThat(ByteBufUtil.hexDump(SampleCodec.write(read))).isEqualTo(hex);
  }

  @Test
  void wireFormatGoldenFileHasExactlyOneEntryPerSampleMessage() {
    assertThat(Samples.all().keySet()).containsExactlyElementsOf(GOLDEN.keySet());
  }
}
