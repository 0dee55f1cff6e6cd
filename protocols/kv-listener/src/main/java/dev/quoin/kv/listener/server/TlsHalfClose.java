package dev.quoin.kv.listener.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client that closes its side of a TLS connection still receive its replies. Netty's OpenSSL
 * engine stops writing when it reads the client's close_notify alert, although TLS 1.3 allows a
 * half-close.
 *
 * <p>This handler sits before the engine. It holds back a final record that has the size of an
 * alert, and the end of the stream after it, until the outstanding replies are sent. The record may
 * be data, so it is always passed on, and without delay once no reply is outstanding: Jedis ends
 * each large command with such a record.
 */
final class TlsHalfClose extends ChannelInboundHandlerAdapter {

  private static final long HOLD_MILLIS = 5;

  /** Bounds the wait for replies, because a stream of them ends only with the input. */
  private static final long MAX_HOLDS = 10_000 / HOLD_MILLIS;

  private static final int HEADER_BYTES = 5;

  /** The type and version in the header of every encrypted record. */
  private static final int ENCRYPTED = 0x17_03_03;

  /** The lengths of an encrypted alert: without padding, and with the JDK's. */
  private static final int[] ALERT_BYTES = {19, 35};

  private final ConnectionContext context;
  private @Nullable ByteBuf held;
  private boolean inputEnded;
  private @Nullable ScheduledFuture<?> timer;

  TlsHalfClose(ConnectionContext context) {
    this.context = context;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    pass(ctx);
    ByteBuf in = (ByteBuf) message;
    int alert = alertBytes(in);
    if (alert > 0
        && allowsHalfClose()
        && (in.readableBytes() > alert || context.inFlight() > 0 || !ctx.channel().isWritable())) {
      int start = in.writerIndex() - alert;
      held = ctx.alloc().buffer(alert).writeBytes(in, start, alert);
      in.writerIndex(start);
      hold(ctx, 1);
    }
    ctx.fireChannelRead(in);
  }

  /** Returns false for the framed protocols, whose clients close only when they are done. */
  private boolean allowsHalfClose() {
    WireProtocol protocol = context.protocol();
    return protocol == null || !protocol.announcesDrain();
  }

  /** Returns the size of the last record if it may be an alert, and otherwise 0. */
  private static int alertBytes(ByteBuf in) {
    for (int length : ALERT_BYTES) {
      int start = in.writerIndex() - HEADER_BYTES - length;
      if (start >= in.readerIndex()
          && in.getMedium(start) == ENCRYPTED
          && in.getShort(start + 3) == length) {
        return HEADER_BYTES + length;
      }
    }
    return 0;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ctx.fireChannelReadComplete();
    passIfAnswered(ctx);
  }

  private void passIfAnswered(ChannelHandlerContext ctx) {
    if (held == null) {
      return;
    }
    if (context.inFlight() > 0) {
      context.lifecycle().afterRequests(() -> passIfAnswered(ctx));
    } else if (ctx.channel().isWritable()) {
      endHold(ctx);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE && held != null) {
      inputEnded = true;
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    ReferenceCountUtil.release(take());
  }

  private void hold(ChannelHandlerContext ctx, int count) {
    timer = ctx.executor().schedule(() -> check(ctx, count), HOLD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void check(ChannelHandlerContext ctx, int count) {
    // The write stall timeout bounds the wait for a client that does not read.
    boolean isBehind = !ctx.channel().isWritable() || context.memory().hasLongPipeline();
    if (isBehind || (context.inFlight() > 0 && count < MAX_HOLDS)) {
      hold(ctx, isBehind ? count : count + 1);
    } else {
      endHold(ctx);
    }
  }

  private void endHold(ChannelHandlerContext ctx) {
    pass(ctx);
    ctx.fireChannelReadComplete();
    if (inputEnded) {
      ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  private void pass(ChannelHandlerContext ctx) {
    ByteBuf record = take();
    if (record != null) {
      ctx.fireChannelRead(record);
    }
  }

  private @Nullable ByteBuf take() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    ByteBuf record = held;
    held = null;
    return record;
  }
}
