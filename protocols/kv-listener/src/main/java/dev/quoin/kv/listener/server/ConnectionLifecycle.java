package dev.quoin.kv.listener.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes a connection through its {@link ConnectionState states}, with one method for each
 * transition, and decides when a connection that is ending may close its socket. Not thread-safe:
 * used on the connection's event loop.
 */
final class ConnectionLifecycle {
  /** A client that has moved no data for this long has stopped reading, or sending. */
  private static final long QUIET_NANOS = 1_000_000_000;

  private static final long RECHECK_NANOS = QUIET_NANOS / 10;

  private final Channel channel;
  private final ConnectionContext context;

  /** Completes when a draining connection has all its responses in the socket, or has closed. */
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  private ConnectionState state = ConnectionState.NEW;
  private int requests;
  private @Nullable Runnable afterRequests;

  ConnectionLifecycle(Channel channel, ConnectionContext context) {
    this.channel = channel;
    this.context = context;
  }

  ConnectionState state() {
    return state;
  }

  /** Returns whether the client has made a request, and has logged in if the node requires it. */
  boolean isAdmitted() {
    return state != ConnectionState.NEW
        && state != ConnectionState.REJECTING
        && !context.login().needsAuthentication();
  }

  int requests() {
    return requests;
  }

  void requestStarted() {
    establish();
    requests++;
  }

  void requestEnded() {
    if (--requests > 0) {
      return;
    }
    if (afterRequests != null) {
      channel.eventLoop().execute(afterRequests);
      afterRequests = null;
    }
    if (state.isDraining()) {
      awaitResponses();
    }
  }

  /** Runs a task once the requests in flight have ended. It replaces any earlier such task. */
  void afterRequests(Runnable task) {
    afterRequests = task;
  }

  /** Records the client's first request, or the end of its handshake. */
  void establish() {
    if (state == ConnectionState.NEW) {
      state = ConnectionState.OPEN;
    }
  }

  /**
   * Starts draining the connection, which then closes by itself.
   *
   * @return a future that completes once the responses are in the socket
   */
  CompletableFuture<Void> drain() {
    channel.closeFuture().addListener(closed -> drained.complete(null));
    WireProtocol protocol = context.protocol();
    if (protocol == null) {
      channel.close();
    } else if (state.isClosing()) {
      state = ConnectionState.STOPPING;
      // TLS may have ended, so the write that marks the end of the responses starts below it.
      ChannelHandlerContext first = channel.pipeline().firstContext();
      first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> drained.complete(null));
    } else {
      state = protocol.announcesDrain() ? ConnectionState.DRAINING : ConnectionState.FINISHING;
      context.memory().updateReading();
      channel.pipeline().fireUserEventTriggered(ConnectionEvent.DRAIN);
      if (requests == 0) {
        awaitResponses();
      }
    }
    return drained;
  }

  /** Queues an empty write after the protocol's unflushed writes, to learn when they are sent. */
  private void awaitResponses() {
    channel
        .eventLoop()
        .execute(() ->
            channel.writeAndFlush(channel.alloc().buffer(0)).addListener(written -> finishDrain()));
  }

  private void finishDrain() {
    // A request may have started meanwhile, and its end leads here again.
    if (requests > 0 || !drained.complete(null)) {
      return;
    }
    if (state == ConnectionState.DRAINING) {
      closeWhenQuiet();
    } else if (state == ConnectionState.FINISHING && isIdle()) {
      // The idle connections of a pool do not notice a half-close.
      channel.close();
    } else {
      close(Unpooled.EMPTY_BUFFER);
    }
  }

  private boolean isIdle() {
    ClientActivity activity = context.activity();
    return activity.nanosSinceInput() >= QUIET_NANOS
        && activity.nanosSinceOutput(context.clock().nanos() - QUIET_NANOS) >= QUIET_NANOS;
  }

  /** Implements {@link ConnectionContext#close}. */
  void close(ByteBuf finalMessage) {
    if (state.isClosing()) {
      finalMessage.release();
      return;
    }
    if (state.isDraining()) {
      state = ConnectionState.STOPPING;
    } else {
      state = isAdmitted() ? ConnectionState.CLOSING : ConnectionState.REJECTING;
    }
    GracefulClose.begin(channel, finalMessage, this::closeWhenQuiet);
  }

  /** Closes a socket that holds all responses, once the state lets the client be cut off. */
  private void closeWhenQuiet() {
    checkLater(context.clock().nanos(), QUIET_NANOS);
  }

  private void checkLater(long writtenNanos, long delayNanos) {
    Runnable check =
        () -> {
          if (channel.isOpen() && waitsForClient(writtenNanos)) {
            checkLater(writtenNanos, RECHECK_NANOS);
          } else {
            channel.close();
          }
        };
    channel.eventLoop().schedule(check, delayNanos, TimeUnit.NANOSECONDS);
  }

  private boolean waitsForClient(long writtenNanos) {
    ClientActivity activity = context.activity();
    long sinceOutput = activity.nanosSinceOutput(writtenNanos);
    boolean mayReadLater =
        state == ConnectionState.CLOSING
            && activity.nanosSinceInput() < QUIET_NANOS
            && sinceOutput < context.options().handshakeTimeout().toNanos();
    return isAdmitted() && (sinceOutput < QUIET_NANOS || mayReadLater);
  }
}
