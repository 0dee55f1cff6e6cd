package dev.quoin.kv.netty.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.internal.call.PostponedReads;
import dev.quoin.kv.spi.internal.call.WriteResults;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A protocol's view of one server connection: the request handler, the client's identity, and the
 * accounting of in-flight requests that drives backpressure. Not thread-safe: use it only on the
 * connection's event loop.
 *
 * <p>The connection is paused while its in-flight requests exceed {@link #MAX_BYTES}, or while the
 * client has too many unread responses. Pausing stops socket reads, but a buffer that was already
 * read may hold thousands of small requests with large responses. A protocol must therefore check
 * {@link #isPaused} between requests. If paused, it flushes, keeps the rest of the buffer, and
 * continues when it receives {@link ConnectionEvent#RESUME}. A text protocol instead {@linkplain
 * #enableReadAhead keeps reading} while its responses are unread.
 *
 * <p>Incomplete requests, pipelined requests and unsent responses are charged to the listener's
 * {@link MemoryBudget}.
 */
public final class ConnectionContext {
  /** The total size of in-flight requests above which reading from the connection is paused. */
  public static final long MAX_BYTES = 8 << 20;

  /** The estimated memory overhead of a request, in bytes. */
  private static final int REQUEST_OVERHEAD = 256;

  private final Channel channel;
  private final ListenerContext shared;
  private final ArrivalEstimator arrivals;
  private final ClientActivity activity;
  private final InboundBudget inbound;
  private final PipelineBuffer pipelined;
  private final MemoryReservation unread;
  private final MemoryReservation queued;
  private final MemoryReservation subscribed;
  private long bytes;
  private int requests;
  private boolean paused;
  private boolean readsAhead;
  private boolean established;
  private boolean draining;
  private boolean dropsInput;
  private boolean closing;
  private boolean allowsHalfClose = true;
  private volatile String wire = "";
  private volatile @Nullable Identity identity;

  /** The last identity that was seen to be valid. */
  private volatile @Nullable Identity accepted;

  private Runnable onDrained = () -> {};
  private @Nullable Runnable afterRequests;
  private BooleanSupplier canReconnect = () -> false;

  /** Creates a context that does not share its arrival estimator with other connections. */
  public ConnectionContext(Channel channel, ListenerContext shared) {
    this(channel, shared, new ArrivalEstimator(channel.eventLoop(), shared.clock()));
  }

  ConnectionContext(Channel channel, ListenerContext shared, ArrivalEstimator arrivals) {
    this.channel = channel;
    this.shared = shared;
    this.arrivals = arrivals;
    this.activity = new ClientActivity(channel, shared.clock());
    this.inbound = new InboundBudget(shared);
    this.pipelined = new PipelineBuffer(shared.memory(), shared.clock());
    this.unread = new MemoryReservation(shared.memory());
    this.queued = new MemoryReservation(shared.memory());
    this.subscribed = new MemoryReservation(shared.memory());
  }

  public RequestHandler handler() {
    return shared.handler();
  }

  /**
   * Authenticates the client. Later requests on this connection use the resulting identity.
   *
   * @return a future of the identity, which fails with a {@link KvException} as described in {@link
   *     RequestHandler#identify}
   */
  public CompletableFuture<Identity> identify(Credentials credentials) {
    if (credentials.isNone()) {
      Identity certificateIdentity = certificateIdentity();
      if (certificateIdentity != Identity.NOBODY) {
        identity = certificateIdentity;
        return CompletableFuture.completedFuture(certificateIdentity);
      }
    }
    return handler()
        .identify(credentials, client())
        .thenApply(
            found -> {
              accepted = found;
              identity = found;
              return found;
            });
  }

  /** Returns the client's identity: that of its last login, or else that of its TLS certificate. */
  public Identity identity() {
    Identity known = identity;
    if (known == null) {
      known = certificateIdentity();
      identity = known;
    }
    return known;
  }

  /** Returns whether the client's credentials were valid, but have expired or been revoked. */
  public boolean hasLoginEnded() {
    Identity known = identity;
    if (known == null || known == Identity.NOBODY) {
      return false;
    }
    if (!handler().isValid(known)) {
      return known == accepted;
    }
    if (known != accepted) {
      accepted = known;
    }
    return false;
  }

  /**
   * Closes the connection when its login has ended, it is idle, and {@code canReconnect} holds. For
   * protocols whose clients log in only when they connect.
   */
  public void closeWhenLoginEnds(BooleanSupplier canReconnect) {
    this.canReconnect = canReconnect;
  }

  boolean shouldReconnect() {
    return canReconnect.getAsBoolean() && !hasRequests() && hasLoginEnded();
  }

  /** Discards the identity of the last login. */
  public void forgetIdentity() {
    identity = null;
  }

  private Identity certificateIdentity() {
    SslHandler tls = handler().asksForIdentity() ? channel.pipeline().get(SslHandler.class) : null;
    X509Certificate presented = tls == null ? null : Tls.certificate(tls.engine().getSession());
    return presented == null ? Identity.NOBODY : handler().identifyCertificate(presented, client());
  }

  /** Returns whether the client must authenticate before it can send requests. */
  public boolean needsAuthentication() {
    return identity() == Identity.NOBODY && handler().asksForIdentity();
  }

  /** Returns the error for the first request that the client may not make, or null if none. */
  public @Nullable KvException authorize(List<Request> all) {
    for (Request request : all) {
      KvException why = handler().authorize(identity(), client(), request);
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  /** Returns the client's address, or an empty string if unknown. May be called from any thread. */
  public String client() {
    return channel.remoteAddress() instanceof InetSocketAddress host ? host.getHostString() : "";
  }

  /** Returns the protocol name, or an empty string before detection. Thread-safe. */
  public String wire() {
    return wire;
  }

  void setProtocol(WireProtocol protocol) {
    wire = protocol.name();
    allowsHalfClose = !protocol.announcesDrain();
  }

  /** Returns false for the framed protocols, whose clients close only when they are done. */
  boolean allowsHalfClose() {
    return allowsHalfClose;
  }

  boolean hasRequests() {
    return requests > 0;
  }

  /** Runs a task once the requests in flight have ended. It replaces any earlier such task. */
  void afterRequests(Runnable task) {
    afterRequests = task;
  }

  public ListenOptions options() {
    return shared.options();
  }

  /** Returns the subject of the client's verified certificate, or null if it presented none. */
  public @Nullable String subject() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return tls == null ? null : Tls.subject(tls.engine().getSession());
  }

  /** Returns the clock used for deadlines. */
  public Clock clock() {
    return shared.clock();
  }

  /** Returns the earliest {@link #clock} time at which the data being read may have arrived. */
  public long arrivedNanos() {
    return arrivals.arrivedNanos();
  }

  /** Returns the keyspace for requests that do not specify one. */
  public String defaultKeyspace() {
    return shared.defaultKeyspace();
  }

  /** Records that the client has completed the protocol's handshake. */
  public void markEstablished() {
    established = true;
    inbound.clearInbound();
  }

  /** Records that no request bytes are buffered, and stops the receive timeout. */
  public void clearInbound() {
    inbound.clearInbound();
    clearPipeline();
  }

  /**
   * Sets the memory reserved for an incomplete request. Its receive timeout runs until {@link
   * #clearInbound}.
   *
   * @return false if the budget is exhausted; the reservation is then unchanged, and the caller
   *     must reject the request with {@link #overloaded}
   */
  public boolean reservePartial(int partBytes) {
    boolean hasRoom = inbound.reservePartial(partBytes);
    clearPipeline();
    return hasRoom;
  }

  /**
   * Sets the memory used by pipelined requests that have not been started. Reading is paused while
   * {@link PipelineBuffer} has no room.
   */
  public void trackPipelined(int waitingBytes) {
    inbound.trackPipelined(waitingBytes);
    if (waitingBytes < pipelined.commandBytes()) {
      // Reading may pause while a slow store works through the commands, which is no stall.
      activity.recordInput();
    }
    pipelined.recordCommands(waitingBytes);
    updateReading();
  }

  /** Sets how many of the {@link #unreadBytes} have taken the place of pipelined requests. */
  public void trackPipelinedReplies(long replyBytes) {
    if (replyBytes != pipelined.replyBytes()) {
      pipelined.recordReplies(replyBytes);
      countUnread();
      updateReading();
    }
  }

  /** Returns the size of the responses that the socket has not taken yet. */
  public long unreadBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null ? 0 : waiting.totalPendingWriteBytes();
  }

  /** Returns whether reading is paused because a pipeline with unread replies has no room. */
  boolean isPipelineFull() {
    return readsAhead && paused && bytes <= MAX_BYTES && !channel.isWritable();
  }

  String describePipelineLimit() {
    return pipelined.describeLimit();
  }

  /**
   * Lets the connection read while its client has too many unread responses, as far as the memory
   * for {@link PipelineBuffer} allows. The protocol must bound the requests that it starts
   * meanwhile, and report its input to {@link #trackPipelined}.
   */
  public void enableReadAhead() {
    readsAhead = true;
  }

  /** Returns whether more commands are waiting than a connection with a prompt reader holds. */
  boolean hasLongPipeline() {
    return pipelined.commandBytes() > MAX_BYTES;
  }

  /**
   * Sets the memory reserved for complete requests that wait: the commands that the client has
   * queued in a transaction, or the calls whose responses have no room yet.
   *
   * @return false if the budget is exhausted; the reservation is then unchanged, and the caller
   *     must reject the last command with {@link #overloaded}
   */
  public boolean reserveQueued(long queuedBytes) {
    return queued.resize(queuedBytes);
  }

  /** Sets the memory reserved for subscriptions, in the same way as {@link #reserveQueued}. */
  public boolean reserveSubscriptions(long subscribedBytes) {
    return subscribed.resize(subscribedBytes);
  }

  private void clearPipeline() {
    if (pipelined.commandBytes() > 0) {
      pipelined.recordCommands(0);
      updateReading();
    }
  }

  /** Returns a bound on the unsent responses to reads, for a protocol with concurrent calls. */
  public PostponedReads newPostponedReads() {
    return new PostponedReads(shared.memory().readResponses());
  }

  /** Returns such a bound on the values that writes return. */
  public WriteResults newWriteResults() {
    return new WriteResults(
        () -> Share.CONNECTION_WRITE_RESULTS.of(shared.memory().limitBytes()),
        shared.clock(),
        WriteResults.timerOf(channel.eventLoop()));
  }

  /**
   * Returns the response if it fits in the memory budget or is that of a write, or else a failure
   * to send instead.
   */
  public Response admit(Response response) {
    return ResponseFilter.admit(shared.memory(), response, this::overloaded);
  }

  /** Returns the error for a request that does not fit in the memory budget. */
  public KvException overloaded() {
    return KvException.notApplied(
        ErrorCode.OVERLOADED,
        "incomplete requests and unread responses have used up the listener's "
            + shared.memory().limitBytes()
            + " bytes of buffer memory; retry later");
  }

  /** Records the start of a request, and marks the connection as established. */
  public void requestStarted(int requestBytes) {
    established = true;
    requests++;
    bytes += requestBytes + REQUEST_OVERHEAD;
    if (bytes > MAX_BYTES) {
      updateReading();
    }
  }

  /**
   * Records that the last response to a request has been written.
   *
   * @param requestBytes the size that was passed to {@link #requestStarted}
   */
  public void requestCompleted(int requestBytes) {
    requestAbandoned();
    requestReleased(requestBytes);
  }

  /** Records that the client gave up a request. Its bytes count until {@link #requestReleased}. */
  public void requestAbandoned() {
    requests--;
    if (afterRequests != null && requests == 0) {
      channel.eventLoop().execute(afterRequests);
      afterRequests = null;
    }
    if (draining && requests == 0) {
      drained();
    }
  }

  /** Releases the bytes of an abandoned request after the handler has finished with it. */
  public void requestReleased(int requestBytes) {
    bytes -= requestBytes + REQUEST_OVERHEAD;
    if (paused) {
      updateReading();
    }
  }

  public int inFlight() {
    return requests;
  }

  /** Returns whether the listener is draining, in which case new requests may be rejected. */
  public boolean isDraining() {
    return draining;
  }

  /** Returns whether the next request must wait for {@link ConnectionEvent#RESUME}. */
  public boolean isPaused() {
    return paused;
  }

  boolean isEstablished() {
    return established;
  }

  /** Returns whether the client has made a request, and has logged in if the node requires it. */
  boolean isAdmitted() {
    return established && !needsAuthentication();
  }

  ClientActivity activity() {
    return activity;
  }

  /** Returns whether an incomplete request has exceeded its receive timeout. */
  boolean isOverdue(long now) {
    return !paused && inbound.isOverdue(now);
  }

  /** Returns whether memory is low, in which case slow clients are disconnected sooner. */
  boolean isMemoryLow() {
    return shared.memory().isLow();
  }

  /** Charges the bytes that are waiting to be sent to the memory budget. */
  void countUnread() {
    long unreadBytes = unreadBytes();
    unread.record(unreadBytes);
    pipelined.recordReplies(Math.min(pipelined.replyBytes(), unreadBytes));
  }

  /** Releases all reservations of a closed connection. */
  void release() {
    inbound.clearInbound();
    pipelined.recordCommands(0);
    pipelined.recordReplies(0);
    unread.record(0);
    queued.record(0);
    subscribed.record(0);
  }

  /** Pauses or resumes reading, based on in-flight bytes, the memory budget and writability. */
  void updateReading() {
    boolean pause = !dropsInput && !hasRoomForInput();
    if (pause == paused) {
      return;
    }
    paused = pause;
    if (pause) {
      channel.config().setAutoRead(false);
    } else {
      // Resume in a separate task, to avoid reentering the write or flush that freed the space.
      channel.eventLoop().execute(this::resume);
    }
  }

  private boolean hasRoomForInput() {
    return bytes <= MAX_BYTES
        && (channel.isWritable()
            ? pipelined.hasRoom()
            : readsAhead && pipelined.hasRoomWhileStalled());
  }

  private void resume() {
    if (!paused && channel.isActive()) {
      inbound.resume();
      channel.pipeline().fireUserEventTriggered(ConnectionEvent.RESUME);
      if (!paused) {
        channel.config().setAutoRead(true);
      }
    }
  }

  /**
   * Starts draining the connection.
   *
   * @param announced whether the protocol asks the client to disconnect; if not, it must drop
   *     further input. Reading goes on, because some clients read only after they have sent all.
   * @param whenDrained runs once no request is in flight and all responses have been sent
   */
  void drain(boolean announced, Runnable whenDrained) {
    draining = true;
    onDrained = whenDrained;
    if (!announced) {
      dropsInput = true;
      updateReading();
    }
    channel.pipeline().fireUserEventTriggered(ConnectionEvent.DRAIN);
    if (requests == 0) {
      drained();
    }
  }

  /**
   * Removes the protocol's handlers, sends a final message, and closes the connection so that the
   * client can still read the message. Later calls only release their argument.
   *
   * @param finalMessage the bytes to send; this method takes ownership
   */
  public void close(ByteBuf finalMessage) {
    if (closing) {
      finalMessage.release();
    } else {
      closing = true;
      dropsInput = true;
      GracefulClose.begin(channel, this, finalMessage);
    }
  }

  boolean isClosing() {
    return closing;
  }

  private void drained() {
    // Queue an empty write after the protocol's unflushed writes to learn when they are sent.
    channel
        .eventLoop()
        .execute(
            () ->
                channel
                    .writeAndFlush(channel.alloc().buffer(0))
                    .addListener(written -> runIfDrained()));
  }

  /** A request may have started meanwhile. Its end calls {@link #drained} again. */
  private void runIfDrained() {
    if (requests == 0) {
      Runnable task = onDrained;
      onDrained = () -> {};
      task.run();
    }
  }

  /**
   * Accounts for the bytes that a connection has received but not yet dispatched: an incomplete
   * request or pipelined requests. An incomplete request has a timeout from its first byte, so a
   * client cannot pin memory by never finishing it. {@link ConnectionGuard} decides whom it applies
   * to. Not thread-safe: used on the event loop.
   */
  private static final class InboundBudget {
    /** The minimum rate at which a client must send a request. */
    private static final long MIN_BYTES_PER_SECOND = 64 << 10;

    /** The stricter minimum rate and base timeout that apply while memory is low. */
    private static final long LOW_MEMORY_MIN_BYTES_PER_SECOND = 1 << 20;

    private static final long LOW_MEMORY_TIMEOUT_NANOS = 1_000_000_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final ListenerContext shared;
    private final MemoryReservation reservation;
    private boolean incomplete;
    private long beganNanos;

    InboundBudget(ListenerContext shared) {
      this.shared = shared;
      this.reservation = new MemoryReservation(shared.memory());
    }

    /** Records that no bytes are buffered. */
    void clearInbound() {
      incomplete = false;
      reservation.record(0);
    }

    /** Reserves memory for an incomplete request; returns false if the budget is exhausted. */
    boolean reservePartial(int bytes) {
      if (!incomplete) {
        incomplete = true;
        beganNanos = shared.clock().nanos();
      }
      return reservation.resize(bytes);
    }

    /** Records the size of pipelined requests. */
    void trackPipelined(int bytes) {
      incomplete = false;
      reservation.record(bytes);
    }

    /** Restarts the receive timeout after a pause, during which the request could not arrive. */
    void resume() {
      beganNanos = shared.clock().nanos();
    }

    boolean isOverdue(long now) {
      if (!incomplete) {
        return false;
      }
      boolean isLow = shared.memory().isLow();
      long timeout = shared.options().handshakeTimeout().toNanos();
      long rate = isLow ? LOW_MEMORY_MIN_BYTES_PER_SECOND : MIN_BYTES_PER_SECOND;
      long base = isLow ? Math.min(timeout, LOW_MEMORY_TIMEOUT_NANOS) : timeout;
      return now - beganNanos >= base + reservation.bytes() * NANOS_PER_SECOND / rate;
    }
  }
}
