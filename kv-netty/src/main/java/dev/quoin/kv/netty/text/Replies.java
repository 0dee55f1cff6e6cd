package dev.quoin.kv.netty.text;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * The replies of a connection that were not sent yet, in one buffer. There is none while there is
 * nothing to send, so that an idle connection holds no memory.
 */
final class Replies {
  /** Replies leave together, in pieces of about this size. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final int FIRST_BYTES = 1 << 10;

  private @Nullable ByteBuf unsent;

  /** Returns the buffer to write the next reply to. */
  ByteBuf buffer(ChannelHandlerContext ctx) {
    ByteBuf buffer = unsent;
    if (buffer == null) {
      buffer = ctx.alloc().ioBuffer(FIRST_BYTES);
      unsent = buffer;
    }
    return buffer;
  }

  /** Sends what has become a piece, and returns whether the peer reads fast enough for more. */
  boolean hasRoom(ChannelHandlerContext ctx) {
    if (unsent != null && unsent.readableBytes() >= PIECE_BYTES) {
      send(ctx);
    }
    return ctx.channel().isWritable();
  }

  /** Sends what there is. */
  void send(ChannelHandlerContext ctx) {
    if (unsent != null) {
      ctx.writeAndFlush(take(), ctx.voidPromise());
    }
  }

  /** Returns what there is, which now belongs to the caller. */
  ByteBuf take() {
    ByteBuf taken = unsent;
    unsent = null;
    return taken == null ? Unpooled.EMPTY_BUFFER : taken;
  }

  /** Drops what there is. */
  void release() {
    take().release();
  }
}
