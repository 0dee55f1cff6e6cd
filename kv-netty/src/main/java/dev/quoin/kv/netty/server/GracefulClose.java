package dev.quoin.kv.netty.server;

import io.netty.buffer.ByteBuf;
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
 * The end of a connection: says the last words and closes in a way that lets the peer read them. To
 * close a socket with something unread makes the peer lose what it was sent, so what still arrives
 * is read for a while and dropped.
 */
final class GracefulClose extends ChannelInboundHandlerAdapter {
  private static final long TIMEOUT_MILLIS = 1_000;

  private GracefulClose() {}

  /**
   * Replaces all handlers but that of TLS and the guard, which sees to it that the peer takes its
   * last words.
   *
   * @param lastWords are released
   */
  static void say(Channel channel, ByteBuf lastWords) {
    ChannelPipeline pipeline = channel.pipeline();
    for (ChannelHandler handler = pipeline.last();
        !(handler == null || handler instanceof ConnectionGuard || handler instanceof SslHandler);
        handler = pipeline.last()) {
      pipeline.remove(handler);
    }
    pipeline.addLast(new GracefulClose());
    channel.config().setAutoRead(true);
    channel
        .writeAndFlush(lastWords)
        .addListener(
            sent -> {
              if (sent.isSuccess()
                  && channel instanceof DuplexChannel socket
                  && !socket.isInputShutdown()) {
                shutDownOutput(socket);
                channel
                    .eventLoop()
                    .schedule(() -> channel.close(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
              } else {
                channel.close();
              }
            });
  }

  /** With TLS the peer is told first, as it could not tell it from an attack. */
  private static void shutDownOutput(DuplexChannel socket) {
    SslHandler tls = socket.pipeline().get(SslHandler.class);
    if (tls == null) {
      socket.shutdownOutput();
    } else {
      tls.closeOutbound().addListener(told -> socket.shutdownOutput());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      ctx.channel().close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.channel().close();
  }
}
