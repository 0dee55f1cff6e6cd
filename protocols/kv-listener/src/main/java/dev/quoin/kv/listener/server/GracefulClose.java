package dev.quoin.kv.listener.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

/**
 * Sends a final message and closes the connection so that the client can still read it, and the
 * replies before it. Input that meets a closed socket resets the connection, which discards the
 * replies in the kernel. This handler therefore half-closes the socket, and drops input until the
 * client closes its side.
 */
final class GracefulClose extends ChannelInboundHandlerAdapter {
  /** Succeeds when the replies and the final message have been written to the socket. */
  private final ChannelPromise sent;

  private GracefulClose(ChannelPromise sent) {
    this.sent = sent;
  }

  /**
   * Replaces all handlers except TLS and the guard, which enforces the write stall timeout, and
   * starts the close.
   *
   * @param finalMessage the bytes to send; this method takes ownership
   * @param whenHalfClosed must see to it that the socket closes, even if the client does nothing
   */
  static void begin(Channel channel, ByteBuf finalMessage, Runnable whenHalfClosed) {
    ChannelPipeline pipeline = channel.pipeline();
    for (ChannelHandler handler = pipeline.last();
        !(handler == null || handler instanceof ConnectionGuard || handler instanceof SslHandler);
        handler = pipeline.last()) {
      pipeline.remove(handler);
    }
    ChannelPromise sent = channel.newPromise();
    pipeline.addLast(new GracefulClose(sent));
    channel.config().setAutoRead(true);
    channel
        .writeAndFlush(finalMessage, sent)
        .addListener(done -> end(channel, done.isSuccess(), whenHalfClosed));
  }

  private static void end(Channel channel, boolean isSuccess, Runnable whenHalfClosed) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (isSuccess && channel instanceof DuplexChannel socket && !socket.isInputShutdown()) {
      shutDownOutput(socket);
      whenHalfClosed.run();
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
    if (event == ChannelInputShutdownEvent.INSTANCE && sent.isSuccess()) {
      ctx.channel().close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.channel().close();
  }
}
