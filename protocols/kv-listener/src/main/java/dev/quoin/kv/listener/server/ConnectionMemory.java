package dev.quoin.kv.listener.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Response;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.function.BooleanSupplier;

/**
 * The memory that one connection holds, and the backpressure that bounds it. Incomplete requests,
 * pipelined requests and unsent responses are charged to the listener's {@link MemoryBudget}. Not
 * thread-safe: use it only on the connection's event loop.
 *
 * <p>The connection is paused while its in-flight requests exceed {@link #MAX_BYTES}, or while the
 * client has too many unread responses. Pausing stops socket reads, but a buffer that was already
 * read may hold thousands of small requests with large responses. A protocol must therefore check
 * {@link #isPaused} between requests. If paused, it flushes, keeps the rest of the buffer, and
 * continues when it receives {@link ConnectionEvent#RESUME}. A text protocol instead {@linkplain
 * #enableReadAhead keeps reading} while its responses are unread.
 */
public final class ConnectionMemory {
  /** The total size of in-flight requests above which reading from the connection is paused. */
  public static final long MAX_BYTES = 8 << 20;

  /** The estimated memory overhead of a request, in bytes. */
  private static final int REQUEST_OVERHEAD = 256;

  private final Channel channel;
  private final ListenerContext shared;
  private final ClientActivity activity;
  private final BooleanSupplier dropsInput;
  private final InboundBudget inbound;
  private final PipelineBuffer pipelined;
  private final MemoryReservation unread;
  private final MemoryReservation queued;
  private final MemoryReservation subscribed;
  private long bytes;
  private boolean paused;
  private boolean readsAhead;

  /** Creates the account. Input that is dropped takes no memory, so it is never paused. */
  ConnectionMemory(
      Channel channel,
      ListenerContext shared,
      ClientActivity activity,
      BooleanSupplier dropsInput) {
    this.channel = channel;
    this.shared = shared;
    this.activity = activity;
    this.dropsInput = dropsInput;
    this.inbound = new InboundBudget(shared);
    this.pipelined = new PipelineBuffer(shared.memory(), shared.clock());
    this.unread = new MemoryReservation(shared.memory());
    this.queued = new MemoryReservation(shared.memory());
    this.subscribed = new MemoryReservation(shared.memory());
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

  void requestStarted(int requestBytes) {
    bytes += requestBytes + REQUEST_OVERHEAD;
    if (bytes > MAX_BYTES) {
      updateReading();
    }
  }

  /** Releases the bytes of an abandoned request after the handler has finished with it. */
  public void requestReleased(int requestBytes) {
    bytes -= requestBytes + REQUEST_OVERHEAD;
    if (paused) {
      updateReading();
    }
  }

  /** Returns whether the next request must wait for {@link ConnectionEvent#RESUME}. */
  public boolean isPaused() {
    return paused;
  }

  /** Returns whether an incomplete request has exceeded its receive timeout. */
  boolean isOverdue(long now) {
    return !paused && inbound.isOverdue(now);
  }

  /** Returns whether memory is low, in which case slow clients are disconnected sooner. */
  boolean isLow() {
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
    boolean pause = !dropsInput.getAsBoolean() && !hasRoomForInput();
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

  /** Releases the input that completed a handshake. */
  void clearHandshake() {
    inbound.clearInbound();
  }
}
