package dev.quoin.kv.listener.text;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects the unsent replies of a connection in one buffer. The buffer is allocated on demand, so
 * an idle connection holds no memory.
 */
final class ReplyBuffer {
  /** The buffer is flushed once it reaches this size. */
  private static final int FLUSH_BYTES = 64 << 10;

  private static final int MIN_BYTES = 256;

  private @Nullable ByteBuf unsent;

  /** The size of the next buffer, which follows the recent ones because growing copies it. */
  private int expectedBytes = MIN_BYTES;

  private long takenBytes;

  /** The sync that must complete before anything is sent, or null. */
  private @Nullable CompletableFuture<?> hold;

  /** Returns the size of all replies so far. */
  long totalBytes() {
    return takenBytes + (unsent == null ? 0 : unsent.readableBytes());
  }

  /** Returns the buffer to write the next reply to. */
  ByteBuf buffer(ChannelHandlerContext ctx) {
    ByteBuf buffer = unsent;
    if (buffer == null) {
      buffer = ctx.alloc().ioBuffer(expectedBytes);
      unsent = buffer;
    }
    return buffer;
  }

  /** Flushes the buffer if it is full, and returns whether the channel is still writable. */
  boolean hasRoom(ChannelHandlerContext ctx) {
    if (unsent != null && unsent.readableBytes() >= FLUSH_BYTES) {
      send(ctx);
    }
    return ctx.channel().isWritable();
  }

  /** Keeps all replies until a sync has completed, which covers any that they waited for so far. */
  void holdUntil(CompletableFuture<?> synced) {
    hold = synced;
  }

  @Nullable CompletableFuture<?> hold() {
    return hold;
  }

  boolean isHeld() {
    return hold != null;
  }

  /** Ends the hold if its sync has succeeded, and returns whether the replies may be sent. */
  boolean tryEndHold() {
    if (hold != null && hold.isDone() && !hold.isCompletedExceptionally()) {
      hold = null;
    }
    return hold == null;
  }

  /** Sends the replies, unless they are held. */
  void send(ChannelHandlerContext ctx) {
    if (unsent != null && hold == null) {
      expectedBytes =
          Math.min(FLUSH_BYTES, Math.max(unsent.readableBytes() + MIN_BYTES, expectedBytes / 2));
      ByteBuf replies = take();
      ctx.writeAndFlush(
          ctx.channel().isWritable() ? replies : trimmed(ctx, replies), ctx.voidPromise());
    }
  }

  /** Many buffers may wait for a client that does not read, and no budget counts their slack. */
  private static ByteBuf trimmed(ChannelHandlerContext ctx, ByteBuf replies) {
    try {
      return ctx.alloc().ioBuffer(replies.readableBytes()).writeBytes(replies);
    } finally {
      replies.release();
    }
  }

  /** Removes and returns the buffered replies. The caller must release them. */
  ByteBuf take() {
    takenBytes = totalBytes();
    ByteBuf taken = unsent;
    unsent = null;
    return taken == null ? Unpooled.EMPTY_BUFFER : taken;
  }

  void release() {
    take().release();
  }
}
