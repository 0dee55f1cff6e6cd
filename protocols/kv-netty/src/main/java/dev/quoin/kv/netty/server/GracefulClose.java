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
 * Sends a final message and closes the connection so that the client can still read it, and the
 * replies before it. Input that meets a closed socket resets the connection, which discards the
 * replies in the kernel. This handler therefore half-closes the socket, and drops input until the
 * client closes its side or becomes quiet.
 */
final class GracefulClose extends ChannelInboundHandlerAdapter {
  private static final long QUIET_NANOS = 1_000_000_000;
  private static final long RECHECK_NANOS = QUIET_NANOS / 10;

  private final ConnectionContext context;

  /** Whether the replies and the final message have been written to the socket. */
  private boolean isSent;

  private GracefulClose(ConnectionContext context) {
    this.context = context;
  }

  /**
   * Replaces all handlers except TLS and the guard, which enforces the write stall timeout, and
   * starts the close.
   *
   * @param finalMessage the bytes to send; this method takes ownership
   */
  static void begin(Channel channel, ConnectionContext context, ByteBuf finalMessage) {
    ChannelPipeline pipeline = channel.pipeline();
    for (ChannelHandler handler = pipeline.last();
        !(handler == null || handler instanceof ConnectionGuard || handler instanceof SslHandler);
        handler = pipeline.last()) {
      pipeline.remove(handler);
    }
    GracefulClose close = new GracefulClose(context);
    pipeline.addLast(close);
    channel.config().setAutoRead(true);
    channel.writeAndFlush(finalMessage).addListener(sent -> close.end(channel, sent.isSuccess()));
  }

  private void end(Channel channel, boolean isSuccess) {
    isSent = isSuccess;
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (isSuccess && channel instanceof DuplexChannel socket && !socket.isInputShutdown()) {
      shutDownOutput(socket);
      closeWhenQuiet(channel, context);
    } else if (isSuccess || first == null) {
      channel.close();
    } else {
      // After the client's close_notify, TLS fails a write while earlier replies are still queued.
      first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> channel.close());
    }
  }

  /** Closes a connection whose replies are all in the socket, once its client is quiet. */
  static void closeWhenQuiet(Channel channel, ConnectionContext context) {
    checkLater(channel, context, context.clock().nanos(), QUIET_NANOS);
  }

  private static void checkLater(
      Channel channel, ConnectionContext context, long writtenNanos, long delayNanos) {
    Runnable check =
        () -> {
          if (channel.isOpen() && context.isAdmitted() && !isQuiet(context, writtenNanos)) {
            checkLater(channel, context, writtenNanos, RECHECK_NANOS);
          } else {
            channel.close();
          }
        };
    channel.eventLoop().schedule(check, delayNanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Returns whether the client has stopped reading and sending. One that only sends may still have
   * replies to read, or may never read. It gets the time that is allowed for sending a request.
   */
  private static boolean isQuiet(ConnectionContext context, long writtenNanos) {
    ClientActivity activity = context.activity();
    long sinceOutput = activity.nanosSinceOutput(writtenNanos);
    return sinceOutput >= QUIET_NANOS
        && (activity.nanosSinceInput() >= QUIET_NANOS
            || sinceOutput >= context.options().handshakeTimeout().toNanos());
  }

  /** Returns whether no data has moved lately, so that the connection may be closed at once. */
  static boolean isIdle(ConnectionContext context) {
    ClientActivity activity = context.activity();
    return activity.nanosSinceInput() >= QUIET_NANOS
        && activity.nanosSinceOutput(context.clock().nanos() - QUIET_NANOS) >= QUIET_NANOS;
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
