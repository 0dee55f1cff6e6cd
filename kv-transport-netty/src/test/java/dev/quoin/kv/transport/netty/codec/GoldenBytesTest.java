package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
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
        .map(sample ->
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

  @Test
  void everyKindOfMessageHasARowExceptTheOverview() {
    assertThat(RequestCodec.KINDS.withoutRow()).containsExactly(Request.GetOverview.class);
    assertThat(ResponseCodec.KINDS.withoutRow()).containsExactly(Response.Told.class);
  }

  @Test
  void everyKindOfMessageThatHasARowHasGoldenBytes() {
    // A failure is valid only inside another response, as in the sample "answer-many".
    Set<Class<?>> covered =
        new HashSet<>(
            Set.of(
                Request.Write.class,
                Request.AboutKeyspace.class,
                Request.GetOverview.class,
                Response.Told.class,
                Response.Failed.class));
    for (Object sample : Samples.all().values()) {
      if (sample instanceof Samples.RequestFrame frame) {
        covered.add(frame.request().getClass());
      } else if (sample instanceof Samples.ResponseFrame frame) {
        covered.add(frame.response().getClass());
      }
    }
    assertThat(
            Stream.of(
                    Request.class, Request.Write.class, Request.AboutKeyspace.class, Response.class)
                .flatMap(type -> Stream.of(type.getPermittedSubclasses())))
        .allMatch(covered::contains);
  }
}
