package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.listener.server.InputBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Splits incoming bytes into frames. A frame that lies entirely within one receive buffer is read
 * in place. Any other frame is copied into a separate buffer, which grows with the bytes received
 * rather than with the declared length.
 */
public abstract class FrameHandler extends ChannelInboundHandlerAdapter {
  /** The maximum number of bytes allocated for a frame before its data has arrived. */
  private static final int TRUSTED_BYTES = 64 << 10;

  /** The offset at which the body of a frame starts. */
  private static final int HEAD_END = Frame.LENGTH_BYTES + Frame.HEAD_BYTES;

  private final int maxFrameBytes;
  private final FrameReader reader = new FrameReader(this::partDecoded);

  /** The incomplete frame received so far, including its length field. */
  private @Nullable ByteBuf partial;

  /** The number of bytes of a dropped frame that remain to be skipped. */
  private int toSkip;

  /** Input that was received but not processed because the handler is paused. */
  private @Nullable ByteBuf held;

  private boolean ended;

  protected FrameHandler(int maxFrameBytes) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /**
   * Handles one frame.
   *
   * @param frame the frame, valid only during this call
   * @throws KvException if the frame is malformed
   */
  protected abstract void frame(ChannelHandlerContext ctx, FrameReader frame);

  /** Called when the input is invalid. No further frames are delivered. */
  protected abstract void broken(ChannelHandlerContext ctx, KvException why);

  /** Called after the frames of each receive buffer, within their {@link Burst}. */
  protected void bufferEnded() {}

  /** Called after all frames of one or more receive buffers have been handled. */
  protected abstract void batchEnded(ChannelHandlerContext ctx);

  /**
   * Sets the memory reserved for an incomplete frame; called with 0 once it is complete.
   *
   * @return whether the memory is available; must be true for the size of a frame header
   */
  protected boolean reserve(int bytes) {
    return true;
  }

  /** Called when more bytes arrive while a frame is incomplete. */
  protected void partArrived(int bytes) {}

  /** Called repeatedly while {@link #frame} reads very many keys, which may take a second. */
  protected void partDecoded(int bytes) {}

  /** Called when a frame is dropped for lack of memory. The rest of the frame is skipped. */
  protected void dropped(int kind, int id) {}

  /** Returns whether the next frame must wait until {@link #resume} is called. */
  protected boolean isPaused(ChannelHandlerContext ctx) {
    return false;
  }

  /** Processes the input that was buffered while paused. */
  protected final void resume(ChannelHandlerContext ctx) {
    ByteBuf in = held;
    if (in != null) {
      held = null;
      consume(ctx, in);
      batchEnded(ctx);
    }
  }

  /** Stops delivering frames. */
  protected final void end() {
    ended = true;
  }

  /** Returns a new buffer with a {@link Frame#GO_AWAY} frame that reports an error. */
  protected static ByteBuf goAway(ChannelHandlerContext ctx, KvException why) {
    ByteBuf frame = ctx.alloc().buffer(128);
    FrameWriter out = new FrameWriter();
    out.begin(frame, Integer.MAX_VALUE, Frame.GO_AWAY, 0, 0);
    out.varInt(why.code().number());
    out.text(String.valueOf(why.getMessage()));
    out.end();
    return frame;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    ByteBuf before = held;
    if (ended) {
      in.release();
    } else if (before != null) {
      held = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), before, in);
    } else {
      consume(ctx, in);
    }
  }

  @Override
  public final void channelReadComplete(ChannelHandlerContext ctx) {
    batchEnded(ctx);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    ended = true;
    release();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    ended = true;
    release();
    ctx.fireChannelInactive();
  }

  private void release() {
    if (partial != null) {
      partial.release();
      partial = null;
      reserve(0);
    }
    if (held != null) {
      held.release();
      held = null;
    }
  }

  private void consume(ChannelHandlerContext ctx, ByteBuf in) {
    Burst.run(() -> {
      split(ctx, in);
      bufferEnded();
    });
  }

  private void split(ChannelHandlerContext ctx, ByteBuf in) {
    if (partial != null || toSkip > 0) {
      partArrived(in.readableBytes());
    }
    try {
      while (!ended && in.isReadable()) {
        if (toSkip > 0) {
          int part = Math.min(toSkip, in.readableBytes());
          in.skipBytes(part);
          toSkip -= part;
        } else if (partial != null) {
          fill(ctx, in);
        } else if (isPaused(ctx)) {
          held = in.retain();
          return;
        } else if (!isComplete(in)) {
          begin(ctx, in);
        } else {
          deliver(ctx, in);
        }
      }
    } catch (KvException e) {
      ended = true;
      broken(ctx, e);
    } catch (RuntimeException e) {
      // A frame that passed validation still caused an error, such as an index out of bounds.
      ended = true;
      broken(ctx, KvException.notApplied(ErrorCode.INTERNAL, "cannot decode a frame: " + e, e));
    } finally {
      in.release();
      if (ended) {
        release();
      }
    }
  }

  /** Delivers the complete frame at the start of {@code in}. */
  private void deliver(ChannelHandlerContext ctx, ByteBuf in) {
    int length = in.readInt();
    int next = in.readerIndex() + length;
    reader.begin(in, length);
    frame(ctx, reader);
    in.readerIndex(next);
  }

  private boolean isComplete(ByteBuf in) {
    int available = in.readableBytes();
    return available >= Frame.LENGTH_BYTES && available - Frame.LENGTH_BYTES >= length(in);
  }

  private int length(ByteBuf in) {
    int length = in.getInt(in.readerIndex());
    if (length < Frame.HEAD_BYTES) {
      throw Frame.malformed("length: " + length + " (expected: >= " + Frame.HEAD_BYTES + ")");
    }
    if (length > maxFrameBytes) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "a frame of " + length + " bytes exceeds the limit of " + maxFrameBytes + " bytes");
    }
    return length;
  }

  private void begin(ChannelHandlerContext ctx, ByteBuf in) {
    int available = in.readableBytes();
    int whole =
        Frame.LENGTH_BYTES + (available < Frame.LENGTH_BYTES ? Frame.HEAD_BYTES : length(in));
    int size =
        available < HEAD_END ? HEAD_END : Math.min(whole, Math.max(available, TRUSTED_BYTES));
    if (reserve(size)) {
      partial = InputBuffers.allocate(ctx.alloc(), size);
      partial.writeBytes(in);
    } else {
      drop(in);
    }
  }

  /** Appends the available bytes of the incomplete frame, and delivers it once it is complete. */
  private void fill(ChannelHandlerContext ctx, ByteBuf in) {
    ByteBuf frame = partial;
    if (frame == null) {
      return;
    }
    int have = frame.readableBytes();
    int need = Frame.LENGTH_BYTES + (have < Frame.LENGTH_BYTES ? 0 : length(frame));
    int part =
        Math.min((have < HEAD_END ? Math.min(need, HEAD_END) : need) - have, in.readableBytes());
    if (frame.writableBytes() < part) {
      int doubled = Math.max(have + part, Math.max(2 * frame.capacity(), TRUSTED_BYTES));
      int size = Math.min(need, doubled);
      if (!reserve(size)) {
        partial = null;
        drop(frame);
        frame.release();
        return;
      }
      frame = InputBuffers.resize(ctx.alloc(), frame, size);
      partial = frame;
    }
    frame.writeBytes(in, part);
    if (have + part == need && need > Frame.LENGTH_BYTES) {
      partial = null;
      try {
        deliver(ctx, frame);
      } finally {
        frame.release();
        reserve(0);
      }
    }
  }

  /** Drops a frame, given its first bytes, which must include the header. */
  private void drop(ByteBuf beginning) {
    int available = beginning.readableBytes();
    toSkip = Frame.LENGTH_BYTES + length(beginning) - available;
    int head = beginning.readerIndex() + Frame.LENGTH_BYTES;
    int kind = beginning.getUnsignedByte(head);
    int id = beginning.getInt(head + 2);
    beginning.skipBytes(available);
    reserve(0);
    dropped(kind, id);
  }
}
