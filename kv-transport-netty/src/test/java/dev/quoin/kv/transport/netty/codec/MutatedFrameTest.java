package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.tck.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A corrupt frame must either decode or fail with INVALID_ARGUMENT. */
@Tag("integration")
final class MutatedFrameTest {
  private static final int FIRST_OF_BODY = Frame.LENGTH_BYTES + Frame.HEAD_BYTES;

  private static List<byte[]> frames() {
    return Samples.all().values().stream()
        .filter(sample -> !(sample instanceof Hello || sample instanceof Welcome))
        .map(sample -> ByteBufUtil.getBytes(SampleCodec.write(sample)))
        .toList();
  }

  private static void assertDecodesOrIsRejected(byte[] frame) {
    try {
      SampleCodec.readFrame(Unpooled.wrappedBuffer(frame));
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(e).hasMessageStartingWith("malformed frame: ");
    }
  }

  @Test
  void truncatedFrameDecodesOrIsRejectedAsMalformed() {
    for (byte[] frame : frames()) {
      for (int length = FIRST_OF_BODY; length < frame.length; length++) {
        ByteBuf cut = Unpooled.copiedBuffer(frame, 0, length);
        cut.setInt(0, length - Frame.LENGTH_BYTES);
        assertDecodesOrIsRejected(ByteBufUtil.getBytes(cut));
      }
    }
  }

  @Test
  void frameWithOneChangedByteDecodesOrIsRejectedAsMalformed() {
    for (byte[] frame : frames()) {
      for (int at = Frame.LENGTH_BYTES; at < frame.length; at++) {
        for (int value = 0; value < 256; value += at < 12 ? 1 : 15) {
          byte[] changed = frame.clone();
          changed[at] = (byte) value;
          assertDecodesOrIsRejected(changed);
        }
      }
    }
  }

  @Test
  void randomlyMutatedFrameDecodesOrIsRejectedAsMalformed() {
    Random random = new Random(Seeds.next("framesOfNoise"));
    List<byte[]> frames = frames();
    for (int round = 0; round < Seeds.rounds(20_000); round++) {
      byte[] frame = frames.get(random.nextInt(frames.size())).clone();
      for (int changes = 1 + random.nextInt(8); changes > 0; changes--) {
        frame[Frame.LENGTH_BYTES + random.nextInt(frame.length - Frame.LENGTH_BYTES)] =
            (byte) random.nextInt();
      }
      assertDecodesOrIsRejected(frame);
    }
  }
}
