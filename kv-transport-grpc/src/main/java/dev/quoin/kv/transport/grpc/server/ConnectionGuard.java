package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.wire.UploadHeartbeat;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.ListenOptions;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client sends no complete request within the handshake timeout, or stops
 * reading for longer than the write stall timeout. Runs on the connection's event loop.
 *
 * <p>A stalled reader is detected in two ways. Either the socket accepts no more data, or nothing
 * arrives from the client, not even the acknowledgement of an HTTP/2 ping. The ping catches clients
 * whose flow control window keeps the socket from ever filling. gRPC's own keepalive is not enough:
 * its minimum interval is 10 seconds, and it does not close a connection until the GOAWAY frame has
 * been written.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection.
final class ConnectionGuard extends ChannelDuplexHandler {
  private static final int PING = 6;
  private static final int PING_BYTES = 8;

  /** The payload of gRPC's own pings. gRPC logs a warning for acknowledgements with any other. */
  private static final long PING_PAYLOAD = 0xDEAD;

  private final ListenOptions options;
  private final Clock clock;
  private final long silenceNanos;
  private final MemoryBudget.Account account;
  private final PostponedReads reads;
  private final WriteResults writes;
  private final UploadHeartbeat heartbeat;
  private @Nullable ChannelHandlerContext context;
  private boolean requestArrived;
  private long lastReadNanos;
  private boolean pingSent;
  private boolean watchingSocket;

  /**
   * Creates a guard for a newly accepted connection.
   *
   * @param silenceNanos how long the client may be silent before it is pinged
   * @param account the connection's account in the memory budget
   */
  ConnectionGuard(
      ListenOptions options, Clock clock, long silenceNanos, MemoryBudget.Account account) {
    this.options = options;
    this.clock = clock;
    this.silenceNanos = Math.min(silenceNanos, options.writeStallTimeout().toNanos() / 2);
    this.account = account;
    this.reads = account.newPostponedReads();
    this.writes =
        new WriteResults(
            account::writeResultBytes,
            clock,
            (task, delay) -> WriteResults.timerOf(loop()).apply(task, delay));
    this.heartbeat = new UploadHeartbeat(clock);
  }

  MemoryBudget.Account account() {
    return account;
  }

  PostponedReads reads() {
    return reads;
  }

  WriteResults writes() {
    return writes;
  }

  /** Returns the connection's event loop. The connection must have been registered. */
  ScheduledExecutorService loop() {
    return Objects.requireNonNull(context).executor();
  }

  /**
   * Returns whether a request of which this much has arrived may continue. gRPC keeps each part of
   * a request as a slice of a larger read buffer, so interleaved requests hold several times the
   * memory that they reserve. A request that dominates the budget continues, so that one of the
   * maximum size can always arrive.
   */
  boolean hasBuffersFor(long requestBytes) {
    ChannelHandlerContext known = context;
    return known == null
        || account.isMostOfTheBudget(requestBytes)
        || !(known.alloc() instanceof PooledByteBufAllocator pool)
        || pool.pinnedDirectMemory() <= HeapShare.directBytes() / 3;
  }

  /** Closes the connection immediately, discarding unsent data. May be called on any thread. */
  void close() {
    ChannelHandlerContext known = context;
    if (known != null) {
      known.close();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelActive(ChannelHandlerContext active) {
    after(active, options.handshakeTimeout().toNanos(), () -> closeUnlessRequestArrived(active));
    active.fireChannelActive();
  }

  private void closeUnlessRequestArrived(ChannelHandlerContext active) {
    if (!requestArrived) {
      active.close();
    }
  }

  private static void after(ChannelHandlerContext context, long nanos, Runnable task) {
    context.executor().schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /** Called on the event loop when a complete request has arrived. */
  void requestArrived() {
    heartbeat.reset();
    ChannelHandlerContext known = context;
    if (!requestArrived && known != null) {
      requestArrived = true;
      after(known, silenceNanos, () -> checkLiveness(known));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext reading, Object message) {
    lastReadNanos = clock.nanos();
    pingSent = false;
    if (requestArrived
        && message instanceof ByteBuf bytes
        && heartbeat.isDueAfter(bytes.readableBytes())) {
      http2(reading).writeAndFlush(ping(reading));
    }
    reading.fireChannelRead(message);
  }

  private void checkLiveness(ChannelHandlerContext silent) {
    if (!silent.channel().isActive()) {
      return;
    }
    long stall = options.writeStallTimeout().toNanos();
    long silence = clock.nanos() - lastReadNanos;
    if (silence >= stall) {
      silent.close();
      return;
    }
    if (silence >= silenceNanos && !pingSent) {
      pingSent = true;
      http2(silent).writeAndFlush(ping(silent));
    }
    after(silent, (pingSent ? stall : silenceNanos) - silence, () -> checkLiveness(silent));
  }

  /** Returns the context to write frames from, because the guard's own would bypass TLS. */
  private static ChannelHandlerContext http2(ChannelHandlerContext own) {
    ChannelHandlerContext http2 = own.pipeline().context(Http2ConnectionHandler.class);
    return http2 == null ? own : http2;
  }

  /** Builds a PING frame. It cannot split a gRPC frame, as each is written in one loop task. */
  private static ByteBuf ping(ChannelHandlerContext context) {
    ByteBuf frame = context.alloc().buffer();
    frame.writeMedium(PING_BYTES).writeByte(PING).writeByte(0).writeInt(0);
    return frame.writeLong(PING_PAYLOAD);
  }

  @Override
  public void flush(ChannelHandlerContext flushing) {
    flushing.flush();
    if (!watchingSocket) {
      watchSocket(flushing);
    }
  }

  /** Closes the connection if the pending data makes no progress within the write stall timeout. */
  @SuppressWarnings("ReferenceEquality") // The same message is still being written.
  private void watchSocket(ChannelHandlerContext flushing) {
    ChannelOutboundBuffer pending = flushing.channel().unsafe().outboundBuffer();
    Object first = pending == null ? null : pending.current();
    watchingSocket = first != null;
    if (pending == null || first == null) {
      return;
    }
    long progress = pending.currentProgress();
    // Buffers are pooled, so the same buffer could be first again later. That cannot happen before
    // this empty marker has been written.
    ChannelFuture marker = flushing.write(Unpooled.EMPTY_BUFFER);
    after(
        flushing,
        options.writeStallTimeout().toNanos(),
        () -> {
          if (!marker.isDone()
              && pending.current() == first
              && pending.currentProgress() == progress) {
            flushing.close();
          } else {
            watchSocket(flushing);
          }
        });
  }
}
