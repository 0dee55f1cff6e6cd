package dev.quoin.kv.netty.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Sends a final message and closes the connection so that the client can still read it. Closing a
 * socket with unread input resets the connection and may discard the message, so this handler first
 * reads and drops input for a short time.
 */
final class GracefulClose extends ChannelInboundHandlerAdapter {
  private static final long TIMEOUT_MILLIS = 1_000;

  /** Whether the replies and the final message have been written to the socket. */
  private boolean isSent;

  private GracefulClose() {}

  /**
   * Replaces all handlers except TLS and the guard, which enforces the write stall timeout, and
   * starts the close.
   *
   * @param finalMessage the bytes to send; this method takes ownership
   */
  static void begin(Channel channel, ByteBuf finalMessage) {
    ChannelPipeline pipeline = channel.pipeline();
    for (ChannelHandler handler = pipeline.last();
        !(handler == null || handler instanceof ConnectionGuard || handler instanceof SslHandler);
        handler = pipeline.last()) {
      pipeline.remove(handler);
    }
    GracefulClose close = new GracefulClose();
    pipeline.addLast(close);
    channel.config().setAutoRead(true);
    channel.writeAndFlush(finalMessage).addListener(sent -> close.end(channel, sent.isSuccess()));
  }

  private void end(Channel channel, boolean isSuccess) {
    isSent = isSuccess;
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (isSuccess && channel instanceof DuplexChannel socket && !socket.isInputShutdown()) {
      shutDownOutput(socket);
      channel.eventLoop().schedule(() -> channel.close(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } else if (isSuccess || first == null) {
      channel.close();
    } else {
      // After the client's close_notify, TLS fails a write while earlier replies are still queued.
      first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> channel.close());
    }
  }

  /** Half-closes the socket. TLS needs close_notify first, or the client suspects truncation. */
  private static void shutDownOutput(DuplexChannel socket) {
    SslHandler tls = socket.pipeline().get(SslHandler.class);
    if (tls == null) {
      socket.shutdownOutput();
    } else {
      tls.closeOutbound().addListener(notified -> socket.shutdownOutput());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // A client may half-close before it reads, and closing would discard the queued replies.
    if (event == ChannelInputShutdownEvent.INSTANCE && isSent) {
      ctx.channel().close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.channel().close();
  }
}
