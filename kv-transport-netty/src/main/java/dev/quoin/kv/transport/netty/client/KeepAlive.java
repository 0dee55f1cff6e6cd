package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.transport.netty.codec.Frame;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pings the server when a connection is idle, and fails the connection if nothing comes back. This
 * detects a machine that lost power without closing its sockets. Installed on the connecting side
 * after the handshake.
 */
public final class KeepAlive extends ChannelInboundHandlerAdapter {
  private final long intervalNanos;
  private boolean received;
  private boolean pinged;
  private @Nullable Future<?> timer;

  /** Creates a handler. {@code interval} is the idle time before a ping, and the ping's timeout. */
  public KeepAlive(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    if (!ctx.channel().isActive()) {
      return;
    }
    timer =
        ctx.executor()
            .scheduleWithFixedDelay(
                () -> check(ctx), intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    handlerRemoved(ctx);
    ctx.fireChannelInactive();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    received = true;
    ctx.fireChannelRead(message);
  }

  private void check(ChannelHandlerContext ctx) {
    if (received) {
      received = false;
      pinged = false;
    } else if (!pinged) {
      pinged = true;
      ctx.writeAndFlush(Frame.empty(ctx.alloc(), Frame.PING, 0));
    } else {
      ctx.fireExceptionCaught(
          new IOException(
              "no data received for more than "
                  + TimeUnit.NANOSECONDS.toMillis(2 * intervalNanos)
                  + " ms"));
    }
  }
}
