package dev.quoin.kv.listener.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The first handler of every connection. Enforces the connection's timeouts and pauses reading when
 * the client does not read its responses. Not thread-safe: runs on the event loop.
 */
final class ConnectionGuard extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = System.getLogger(ConnectionGuard.class.getName());

  /** How long to wait for an excess connection's first bytes, to reject it in its own protocol. */
  private static final long REFUSAL_TIMEOUT_MILLIS = 200;

  /** The maximum write stall timeout while memory is low. */
  private static final long LOW_MEMORY_STALL_NANOS = 2_000_000_000;

  /**
   * The maximum write stall timeout while the listener drains. It outlasts a reader's pause, and
   * leaves time to close the store within the 10 s that {@code docker stop} allows.
   */
  private static final long DRAIN_STALL_NANOS = 5_000_000_000L;

  /** The rejection for clients of unknown protocol: Redis's error, which is readable as text. */
  private static final String TOO_MANY = "-ERR max number of clients reached\r\n";

  private final Channel channel;
  private final ConnectionContext context;
  private final ListenerLoop connections;
  private final boolean counted;
  private final long acceptedAt;

  /** The identity hash and progress of the first pending write, and when either last changed. */
  private int stalledHead;

  private long stalledProgress;
  private long stalledSince;

  /** Creates a guard. A connection over the limit is not {@code counted}, and is rejected. */
  ConnectionGuard(
      Channel channel, ConnectionContext context, ListenerLoop connections, boolean counted) {
    this.channel = channel;
    this.context = context;
    this.connections = connections;
    this.counted = counted;
    this.acceptedAt = context.clock().nanos();
  }

  Channel channel() {
    return channel;
  }

  boolean isCounted() {
    return counted;
  }

  private ConnectionState state() {
    return context.lifecycle().state();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    connections.add(this);
    if (!counted) {
      ctx.executor()
          .schedule(this::rejectUndetected, REFUSAL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void rejectUndetected() {
    if (context.protocol() == null) {
      context.close(ByteBufUtil.writeUtf8(channel.alloc(), TOO_MANY));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    context.activity().recordInput();
    if (state().isClosing() && channel instanceof DuplexChannel s && s.isOutputShutdown()) {
      // TLS has ended too, and would close the socket if it got more input.
      ReferenceCountUtil.release(message);
    } else {
      ctx.fireChannelRead(message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    connections.remove(this);
    context.memory().release();
    ctx.fireChannelInactive();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext ctx) {
    connections.remove(this);
    context.memory().release();
    ctx.fireChannelUnregistered();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (!channel.isWritable()) {
      // Flush first: there is no need to pause if the socket accepts the data immediately.
      channel.flush();
    }
    context.memory().countUnread();
    context.memory().updateReading();
    ctx.fireChannelWritabilityChanged();
  }

  /**
   * Closes the connection if a timeout has expired. A connection that has never sent a request is
   * closed only when the listener is at its connection limit.
   */
  void check(long now) {
    context.memory().countUnread();
    if (isStalled(now)) {
      logIfPipelineIsFull();
      channel.close();
      return;
    }
    if (state().isClosing()) {
      return;
    }
    // Nothing else resumes a paused connection when others have released memory.
    context.memory().updateReading();
    long timeout = context.options().handshakeTimeout().toNanos();
    if (context.memory().isOverdue(now) && !mayBeSlow()) {
      refuse(context.memory().isLow() ? context.memory().overloaded() : tooSlow());
    } else if (state() == ConnectionState.NEW
        && now - acceptedAt >= timeout
        && connections.isFull()) {
      rejectUndetected();
    } else if (context.inFlight() == 0 && context.login().shouldReconnect()) {
      context.close(Unpooled.EMPTY_BUFFER);
    }
  }

  /**
   * A full pipeline is not closed sooner, because the node cannot distinguish a client that will
   * never read from one that streams commands and reads after a pause.
   */
  private void logIfPipelineIsFull() {
    if (context.memory().isPipelineFull() && context.lifecycle().isAdmitted()) {
      LOG.log(
          Level.WARNING,
          "closing the connection of "
              + context.login().client()
              + " with its pipeline partly applied: the client reads no replies, and "
              + context.memory().describePipelineLimit()
              + "; send shorter pipelines");
    }
  }

  /**
   * Jedis sends its buffer whenever that is full, which is in the middle of a command, and reads
   * only after the last command. Such a client costs nothing until others need its memory.
   */
  private boolean mayBeSlow() {
    WireProtocol protocol = context.protocol();
    return protocol != null
        && protocol.allowsPauses()
        && context.lifecycle().isAdmitted()
        && !context.memory().isLow();
  }

  private KvException tooSlow() {
    return KvException.notApplied(
        ErrorCode.DEADLINE_EXCEEDED,
        "no complete request was received within "
            + context.options().handshakeTimeout().toMillis()
            + " ms");
  }

  private boolean isStalled(long now) {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    Object head = waiting == null ? null : waiting.current();
    if (waiting == null || head == null) {
      stalledHead = 0;
      return false;
    }
    int headHash = System.identityHashCode(head);
    long progress = waiting.currentProgress();
    if (headHash != stalledHead || progress != stalledProgress) {
      stalledHead = headHash;
      stalledProgress = progress;
      stalledSince = now;
    }
    if (mayBeSlow() || (state().isDraining() && !context.memory().isLow())) {
      stalledSince = now - Math.min(now - stalledSince, nanosSinceProgress());
    }
    return now - stalledSince >= stallTimeoutNanos();
  }

  private long stallTimeoutNanos() {
    long timeout = context.options().writeStallTimeout().toNanos();
    if (context.memory().isLow()) {
      return Math.min(timeout, LOW_MEMORY_STALL_NANOS);
    }
    return state().isDraining() ? Math.min(timeout, DRAIN_STALL_NANOS) : timeout;
  }

  private long nanosSinceProgress() {
    ClientActivity activity = context.activity();
    long sinceOutput = activity.nanosSinceOutput(stalledSince);
    // Dropped input is no progress, or a client that never reads would never be closed. Nor is
    // input to a full pipeline, which gets a little room whenever another such client is closed.
    boolean ignoresInput = state() != ConnectionState.OPEN || context.memory().isPipelineFull();
    return ignoresInput ? sinceOutput : Math.min(sinceOutput, activity.nanosSinceInput());
  }

  /** Sends an error in the client's protocol, if known, and closes the connection. */
  void refuse(KvException why) {
    WireProtocol protocol = context.protocol();
    if (protocol != null) {
      channel.pipeline().fireUserEventTriggered(ConnectionEvent.FORCE_CLOSE);
      context.close(protocol.refusal(channel.alloc(), why));
    } else {
      context.close(ByteBufUtil.writeUtf8(channel.alloc(), "ERR " + why.getMessage() + "\n"));
    }
  }

  /** Closes the connection without waiting for in-flight requests. */
  void abandon() {
    channel.pipeline().fireUserEventTriggered(ConnectionEvent.FORCE_CLOSE);
    channel.close();
  }

  /** See {@link ConnectionLifecycle#drain}. */
  CompletableFuture<Void> drain() {
    return context.lifecycle().drain();
  }
}
