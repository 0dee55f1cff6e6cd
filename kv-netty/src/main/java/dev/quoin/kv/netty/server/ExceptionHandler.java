package dev.quoin.kv.netty.server;

import dev.quoin.kv.KvException;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * The last handler of every connection: ends it when a protocol threw something. A failure is told
 * to the peer, a broken connection is told to nobody, and anything else is a defect of ours and
 * logged. One object serves all connections.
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
      LOG.log(Level.WARNING, "connection " + ctx.channel() + " is closed", why);
    }
    ctx.close();
  }
}
