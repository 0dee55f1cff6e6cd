package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Delays closing the socket after a failed TLS handshake. Closing with unread input would reset the
 * connection, and the client would miss the alert that explains the failure, so this handler first
 * reads and drops input for a short time. It sits before the TLS handler until the handshake
 * succeeds.
 */
final class TlsHandshake extends ChannelDuplexHandler {
  private static final int HANDSHAKE_RECORD = 0x16;
  private static final long TIMEOUT_MILLIS = 1_000;

  private boolean closing;

  private TlsHandshake() {}

  /** Returns whether a connection's first bytes, at least one, start a TLS handshake. */
  static boolean beginsWith(ByteBuf first) {
    return first.getByte(first.readerIndex()) == HANDSHAKE_RECORD;
  }

  /** Inserts the TLS handlers before the given one and feeds them the bytes received so far. */
  static void begin(
      ChannelHandlerContext before, Tls tls, ConnectionContext context, ByteBuf first) {
    ChannelPipeline pipeline = before.pipeline();
    TlsHandshake handshake = new TlsHandshake();
    SslHandler handler = TlsHandlers.accepting(tls, before.alloc());
    handler.setHandshakeTimeoutMillis(context.options().handshakeTimeout().toMillis());
    pipeline.addBefore(before.name(), null, handshake);
    if (handler.engine() instanceof ReferenceCountedOpenSslEngine) {
      pipeline.addBefore(before.name(), null, new TlsHalfClose(context));
    }
    pipeline.addBefore(before.name(), null, handler);
    handler
        .handshakeFuture()
        .addListener(over -> {
          if (over.isSuccess()) {
            pipeline.remove(handshake);
          }
        });
    pipeline.context(handshake).fireChannelRead(first);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (closing) {
      ReferenceCountUtil.release(message);
    } else {
      ctx.fireChannelRead(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (closing && event == ChannelInputShutdownEvent.INSTANCE) {
      ctx.close();
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (closing) {
      ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
      return;
    }
    if (!(ctx.channel() instanceof DuplexChannel socket) || socket.isInputShutdown()) {
      ctx.close(promise);
      return;
    }
    closing = true;
    ctx.flush();
    ctx.channel().config().setAutoRead(true);
    socket.shutdownOutput();
    ctx.executor().schedule(() -> ctx.close(promise), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
