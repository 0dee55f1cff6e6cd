package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameHandler;
import dev.quoin.kv.transport.netty.codec.FrameReader;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.Outbox;
import io.netty.channel.ChannelHandlerContext;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of one connection of a peer link. Except for {@link #tryWrite}, it runs on the
 * event loop.
 */
final class PeerClientHandler extends FrameHandler {
  /** Bounds the buffer that {@link LinkChannel} keeps, and the time that a sender spends. */
  private static final int MAX_DIRECT_BYTES = 64 << 10;

  /** Encodes the frames of {@link #tryWrite}, which the channel requests one at a time. */
  private final FrameWriter direct = new FrameWriter();

  private final int nodeFrameBytes;
  private final Runnable onWritable;
  private final Consumer<String> onClosed;
  private @Nullable ChannelHandlerContext ctx;
  private @Nullable Outbox outbox;
  private boolean ended;

  /**
   * Creates the handler of a connection whose handshake has completed.
   *
   * @param nodeFrameBytes the maximum frame size that the remote node accepts
   * @param onWritable runs when the channel becomes writable
   * @param onClosed called once with the reason when the connection closes
   */
  PeerClientHandler(
      int maxFrameBytes, int nodeFrameBytes, Runnable onWritable, Consumer<String> onClosed) {
    super(maxFrameBytes);
    this.nodeFrameBytes = nodeFrameBytes;
    this.onWritable = onWritable;
    this.onClosed = onClosed;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    ctx = added;
    outbox = new Outbox(added, nodeFrameBytes);
    added.executor().execute(onWritable);
  }

  ChannelHandlerContext ctx() {
    return Objects.requireNonNull(ctx);
  }

  boolean isWritable() {
    return !ended && ctx().channel().isWritable();
  }

  /**
   * Writes a message without flushing.
   *
   * @throws KvException TOO_LARGE if it exceeds the remote node's maximum frame size
   */
  void write(long group, Bytes payload) {
    Outbox out = Objects.requireNonNull(outbox);
    encode(out.begin(Frame.PEER, 0, 0), group, payload);
    out.end();
  }

  /**
   * Writes a message straight to the socket of a plaintext connection. Thread-safe.
   *
   * @return false if the event loop must send the message
   */
  boolean tryWrite(long group, Bytes payload) {
    int frameBytes = Frame.HEAD_BYTES + Long.BYTES + payload.length();
    return frameBytes <= Math.min(nodeFrameBytes, MAX_DIRECT_BYTES)
        && ((LinkChannel) ctx().channel())
            .tryWrite(buffer -> {
              direct.begin(buffer, nodeFrameBytes, Frame.PEER, 0, 0);
              encode(direct, group, payload);
              direct.end();
            });
  }

  private static void encode(FrameWriter frame, long group, Bytes payload) {
    try {
      frame.fixedLong(group);
      frame.rest(payload);
    } catch (RuntimeException | Error e) {
      frame.discard();
      throw e;
    }
  }

  void flush() {
    Objects.requireNonNull(outbox).flush();
  }

  @Override
  protected void frame(ChannelHandlerContext handlerContext, FrameReader frame) {
    frame.flags(0);
    if (frame.kind() == Frame.GO_AWAY) {
      frame.varInt();
      end("the node closed the link: " + frame.text());
    } else if (frame.kind() != Frame.PONG) {
      throw Frame.malformed("unexpected kind " + frame.kind() + " (expected: 7 pong or 8 go away)");
    }
  }

  @Override
  protected void broken(ChannelHandlerContext handlerContext, KvException why) {
    end("the node sent invalid data: " + why.getMessage());
  }

  @Override
  protected void batchEnded(ChannelHandlerContext handlerContext) {
    // Incoming frames need no reply, so there is nothing to flush.
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext handlerContext) {
    if (handlerContext.channel().isWritable()) {
      handlerContext.executor().execute(onWritable);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext handlerContext) {
    end("the node closed the link");
    super.channelInactive(handlerContext);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handlerContext, Throwable cause) {
    end("the link failed: " + cause.getMessage());
  }

  /** Closes the connection. Idempotent. */
  void end(String why) {
    if (!ended) {
      ended = true;
      end();
      Objects.requireNonNull(outbox).release();
      ctx().close();
      onClosed.accept(why);
    }
  }
}
