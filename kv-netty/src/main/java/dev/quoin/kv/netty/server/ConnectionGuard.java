package dev.quoin.kv.netty.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of every connection: keeps it within its limits of time, and pauses it when its
 * peer does not read. Not thread-safe: for the connection's event loop.
 */
final class ConnectionGuard extends ChannelInboundHandlerAdapter {
  /** How long somebody who is one too many may take to show in which form he can be told so. */
  private static final long REFUSAL_TIMEOUT_MILLIS = 200;

  /** How long a peer may leave unread what it was sent while memory is short. */
  private static final long STALL_IF_SHORT_NANOS = 2_000_000_000;

  /** What Redis says, which everybody can show. */
  private static final String TOO_MANY = "-ERR max number of clients reached\r\n";

  private final Channel channel;
  private final ConnectionContext context;
  private final ListenerLoop connections;
  private final boolean counted;
  private final long takenAt;
  private @Nullable WireProtocol protocol;
  private @Nullable Runnable whenDrained;

  /** What was next to be sent, and how much of it had left, when that last changed. */
  private int stalledHead;

  private long stalledProgress;
  private long stalledSince;

  /**
   * Makes the guard of a connection that was just taken.
   *
   * @param counted whether it is one of the connections there may be; otherwise it is one too many
   */
  ConnectionGuard(
      Channel channel, ConnectionContext context, ListenerLoop connections, boolean counted) {
    this.channel = channel;
    this.context = context;
    this.connections = connections;
    this.counted = counted;
    this.takenAt = context.clock().nanos();
  }

  Channel channel() {
    return channel;
  }

  boolean isCounted() {
    return counted;
  }

  /** Is told which protocol the peer speaks. */
  void recognised(WireProtocol itsProtocol) {
    protocol = itsProtocol;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    connections.add(this);
    if (!counted) {
      ctx.executor().schedule(this::refuseSilent, REFUSAL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void refuseSilent() {
    if (protocol == null) {
      refuse(ByteBufUtil.writeUtf8(channel.alloc(), TOO_MANY));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    connections.remove(this);
    context.release();
    ctx.fireChannelInactive();
    drained();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext ctx) {
    connections.remove(this);
    context.release();
    ctx.fireChannelUnregistered();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (!channel.isWritable()) {
      // What the socket takes at once is no reason to pause.
      channel.flush();
    }
    context.countUnread();
    context.updateReading();
    ctx.fireChannelWritabilityChanged();
  }

  /**
   * Closes the connection if it took too long over something. One that has never said anything may
   * stay, but not when its place is needed.
   */
  void check(long now) {
    context.countUnread();
    if (isStalled(now)) {
      channel.close();
      return;
    }
    if (context.isClosing()) {
      return;
    }
    long timeout = context.options().handshakeTimeout().toNanos();
    if (context.isOverdue(now)) {
      refuse(context.isShortOfMemory() ? context.noRoom() : tooSlow());
    } else if (!context.isEstablished() && now - takenAt >= timeout && connections.isFull()) {
      refuseSilent();
    }
  }

  private KvException tooSlow() {
    return KvException.notApplied(
        ErrorCode.DEADLINE_EXCEEDED,
        "no whole request within " + context.options().handshakeTimeout().toMillis() + " ms");
  }

  private boolean isStalled(long now) {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    Object head = waiting == null ? null : waiting.current();
    if (waiting == null || head == null) {
      stalledHead = 0;
      return false;
    }
    int itsHead = System.identityHashCode(head);
    long itsProgress = waiting.currentProgress();
    if (itsHead != stalledHead || itsProgress != stalledProgress) {
      stalledHead = itsHead;
      stalledProgress = itsProgress;
      stalledSince = now;
    }
    long timeout = context.options().writeStallTimeout().toNanos();
    return now - stalledSince
        >= (context.isShortOfMemory() ? Math.min(timeout, STALL_IF_SHORT_NANOS) : timeout);
  }

  /** Tells the peer why, in a form that it can show, and closes the connection. */
  void refuse(KvException why) {
    if (protocol != null) {
      refuse(protocol.refusal(channel.alloc(), why));
    } else {
      refuse(ByteBufUtil.writeUtf8(channel.alloc(), "ERR " + why.getMessage() + "\n"));
    }
  }

  /** Closes the connection, whatever is owed on it. */
  void abandon() {
    channel.pipeline().fireUserEventTriggered(AbandonEvent.INSTANCE);
    channel.close();
  }

  /** Sends the last words and closes the connection. */
  void refuse(ByteBuf lastWords) {
    context.close(lastWords);
  }

  /**
   * Begins to drain.
   *
   * @param whenDone is run once nothing is under way any more
   */
  void drain(Runnable whenDone) {
    whenDrained = whenDone;
    WireProtocol spoken = protocol;
    if (spoken == null) {
      channel.close();
      return;
    }
    if (context.isClosing()) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(lastWordsLeft -> channel.close());
      return;
    }
    boolean announced = spoken.announcesDrain();
    context.drain(
        announced,
        () -> {
          drained();
          if (!announced) {
            channel.close();
          }
        });
  }

  private void drained() {
    Runnable task = whenDrained;
    whenDrained = null;
    if (task != null) {
      task.run();
    }
  }
}
