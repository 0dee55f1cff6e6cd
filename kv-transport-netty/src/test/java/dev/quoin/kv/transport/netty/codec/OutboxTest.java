package dev.quoin.kv.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class OutboxTest {
  /** Allocates buffers that cannot grow. */
  private static final class ExhaustedAllocator extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
        @Override
        public ByteBuf capacity(int newCapacity) {
          throw new OutOfMemoryError("injected");
        }
      };
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  @Test
  void frameWhoseAllocationFailedIsNotSentButItsNeighborsAre() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    channel.config().setAllocator(new ExhaustedAllocator());
    Outbox outbox = new Outbox(channel.pipeline().firstContext(), 1 << 20);
    Bytes value = Bytes.copyOf(new byte[100_000]);
    ByteBuf expected = Unpooled.buffer();
    FrameWriter writer = new FrameWriter();

    for (int id = 1; id <= 2; id++) {
      outbox.empty(Frame.PONG, id);
      writer.begin(expected, 100, Frame.PONG, 0, id);
      writer.end();
      assertThatThrownBy(() -> outbox.begin(Frame.ANSWER, 0, 9).rest(value))
          .isInstanceOf(OutOfMemoryError.class);
    }
    outbox.flush();

    ByteBuf sent = channel.readOutbound();
    assertThat(ByteBufUtil.getBytes(sent)).isEqualTo(ByteBufUtil.getBytes(expected));
    sent.release();
    assertThat(channel.finish()).isFalse();
  }
}
