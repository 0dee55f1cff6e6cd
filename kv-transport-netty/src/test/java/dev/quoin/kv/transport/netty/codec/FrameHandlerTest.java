package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameHandlerTest {
  private static final int LIMIT = 100_000;

  private final List<String> frames = new ArrayList<>();
  private final List<KvException> failures = new ArrayList<>();
  private boolean paused;
  private final Recorder handler = new Recorder();
  private final EmbeddedChannel channel = new EmbeddedChannel(handler);

  private final class Recorder extends FrameHandler {
    Recorder() {
      super(LIMIT);
    }

    @Override
    protected void frame(ChannelHandlerContext ctx, FrameReader frame) {
      frames.add(frame.kind() + ":" + frame.id() + ":" + frame.rest().length());
    }

    @Override
    protected void broken(ChannelHandlerContext ctx, KvException why) {
      failures.add(why);
    }

    @Override
    protected void batchEnded(ChannelHandlerContext ctx) {}

    @Override
    protected boolean isPaused(ChannelHandlerContext ctx) {
      return paused;
    }

    void resumeReading() {
      resume(channel.pipeline().firstContext());
    }
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private static void frame(ByteBuf out, int kind, int id, int bodyBytes) {
    out.writeInt(Frame.HEAD_BYTES + bodyBytes).writeByte(kind).writeByte(0).writeInt(id);
    out.writeZero(bodyBytes);
  }

  @Test
  void onlyAFrameOfVeryManyStringsReportsItsProgress() {
    List<Integer> reports = new ArrayList<>();
    FrameReader reader = new FrameReader(reports::add);
    for (int strings : List.of(5_000, 5_000, 20_000)) {
      assertThat(reports).isEmpty();
      ByteBuf in = Unpooled.buffer();
      frame(in, 1, 1, strings);
      reader.begin(in, in.readInt());
      while (reader.remaining() > 0) {
        assertThat(reader.bytes().isEmpty()).isTrue();
      }
      in.release();
    }
    assertThat(reports).containsExactly(8_192, 8_192);
  }

  private static ByteBuf threeFrames() {
    ByteBuf out = Unpooled.buffer();
    frame(out, 1, 1, 0);
    frame(out, 2, 2, 300);
    frame(out, 3, 3, 70_000);
    return out;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 7, 9, 10, 11, 64, 311, 312, 4_096, 70_333, 1 << 20})
  void framesDecodeTheSameForAnyChunkSize(int step) {
    ByteBuf all = threeFrames();
    while (all.isReadable()) {
      channel.writeInbound(all.readRetainedSlice(Math.min(step, all.readableBytes())));
    }
    all.release();
    assertThat(frames).containsExactly("1:1:0", "2:2:300", "3:3:70000");
    assertThat(failures).isEmpty();
  }

  @Test
  void oversizedFrameIsRejectedFromItsLengthPrefix() {
    channel.writeInbound(Unpooled.buffer().writeInt(LIMIT + 1));
    assertThat(failures)
        .singleElement()
        .extracting(KvException::code)
        .isEqualTo(ErrorCode.TOO_LARGE);
    channel.writeInbound(threeFrames());
    assertThat(frames).as("frames after the oversized one").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, -1, Integer.MIN_VALUE})
  void negativeOrTooSmallFrameLengthIsRejected(int length) {
    channel.writeInbound(Unpooled.buffer().writeInt(length));
    assertThat(failures)
        .singleElement()
        .extracting(KvException::code)
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void framesReceivedWhileReadingIsPausedAreDeliveredWhenReadingResumes() {
    paused = true;
    channel.writeInbound(threeFrames());
    ByteBuf more = Unpooled.buffer();
    frame(more, 4, 4, 1);
    channel.writeInbound(more);
    assertThat(frames).isEmpty();
    paused = false;
    handler.resumeReading();
    assertThat(frames).containsExactly("1:1:0", "2:2:300", "3:3:70000", "4:4:1");
  }
}
