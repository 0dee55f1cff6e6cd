package dev.quoin.kv.transport.netty.codec;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * Collects a connection's outgoing frames in one buffer, so that many frames take one socket write.
 * It holds a buffer only from the first frame until {@link #flush}. Not thread-safe: used on the
 * connection's event loop.
 *
 * <p>Only finished frames are sent. One that is left unfinished, for example because the buffer
 * could not grow, is dropped.
 */
public final class Outbox {
  /** The size at which the buffer is passed to the channel, where it counts toward backpressure. */
  private static final int FULL_BYTES = 64 << 10;

  private static final int LARGE_BYTES = 16 << 10;

  private static final int MIN_BYTES = 256;

  private final ChannelHandlerContext ctx;
  private final int maxFrameBytes;
  private final FrameWriter writer = new FrameWriter();
  private @Nullable ByteBuf out;
  private int finishedBytes;
  private int typicalBytes = MIN_BYTES;
  private boolean written;

  /** Creates an outbox for a receiver that accepts frames of up to {@code maxFrameBytes}. */
  public Outbox(ChannelHandlerContext ctx, int maxFrameBytes) {
    this.ctx = ctx;
    this.maxFrameBytes = maxFrameBytes;
  }

  /** Starts a frame, which is sent only if it is finished with {@link #end}. */
  public FrameWriter begin(int kind, int flags, int id) {
    ByteBuf buffer = out;
    if (buffer == null) {
      buffer = ctx.alloc().ioBuffer(typicalBytes);
      out = buffer;
      finishedBytes = 0;
    }
    writer.begin(buffer.writerIndex(finishedBytes), maxFrameBytes, kind, flags, id);
    return writer;
  }

  public void end() {
    writer.end();
    finishedBytes = out == null ? 0 : out.writerIndex();
    if (finishedBytes >= FULL_BYTES) {
      writeToChannel();
    }
  }

  /** Writes a frame without a body. */
  public void empty(int kind, int id) {
    begin(kind, 0, id);
    end();
  }

  /** Sends the buffered frames if they are large enough to be worth a system call of their own. */
  public void flushIfLarge() {
    if (written || (out != null && finishedBytes >= LARGE_BYTES)) {
      flush();
    }
  }

  /** Sends all buffered frames. */
  public void flush() {
    writeToChannel();
    if (written) {
      written = false;
      ctx.flush();
    }
  }

  /** Discards the buffered frames. */
  public void release() {
    if (out != null) {
      out.release();
      out = null;
    }
  }

  private void writeToChannel() {
    ByteBuf buffer = out;
    if (buffer == null) {
      return;
    }
    out = null;
    int bytes = buffer.writerIndex(finishedBytes).readableBytes();
    if (bytes == 0) {
      buffer.release();
      return;
    }
    typicalBytes = Math.max(MIN_BYTES, Math.min(FULL_BYTES, (typicalBytes + bytes) / 2));
    written = true;
    ctx.write(buffer);
  }
}
