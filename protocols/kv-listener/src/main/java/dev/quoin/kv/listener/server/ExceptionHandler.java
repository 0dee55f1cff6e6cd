package dev.quoin.kv.listener.server;

import dev.quoin.kv.KvException;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * The last handler of every connection, which closes it when a protocol handler throws. A {@link
 * KvException} is sent to the client, an I/O error is ignored, and any other exception is logged as
 * a bug. One instance serves all connections.
 */
@Sharable
final class ExceptionHandler extends ChannelInboundHandlerAdapter {
  static final ExceptionHandler INSTANCE = new ExceptionHandler();

  private static final Logger LOG = System.getLogger(ExceptionHandler.class.getName());

  private ExceptionHandler() {}

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Throwable why =
        cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
    ConnectionGuard guard = ctx.pipeline().get(ConnectionGuard.class);
    if (why instanceof KvException failure && guard != null) {
      guard.refuse(failure);
      return;
    }
    if (!(why instanceof IOException)) {
      LOG.log(
          Level.WARNING,
          "closing connection " + ctx.channel() + " after an unexpected exception",
          why);
    }
    ctx.close();
  }
}
