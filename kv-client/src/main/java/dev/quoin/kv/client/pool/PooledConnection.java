package dev.quoin.kv.client.pool;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Connection;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A connection in a pool, with a count of its in-flight calls. A retired connection accepts no new
 * calls and closes when its last call completes.
 *
 * <p>A connection logs in once, so its credentials can expire or be revoked. A call that the node
 * rejects for that reason goes back to the pool, to be sent on a new connection. This happens below
 * the circuit breaker and the retry limit, because the node is healthy and has applied nothing. It
 * also covers the calls that are never retried, such as those to a named node.
 */
final class PooledConnection {
  private static final long RESPONSE_RESOLUTION_NANOS = 1_000_000;

  /** The age from which a rejection may mean that a new login expired during a long poll. */
  private static final long MIN_LOGIN_NANOS = 1_000_000_000;

  private final Connection connection;
  private final Clock clock;
  private final int limit;
  private final Pool pool;
  private final long openedNanos;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long lastResponseNanos;
  private volatile boolean responded;
  private volatile boolean stale;
  private volatile boolean retired;
  private volatile boolean pingFailed;

  /** A ping that fails the connection stays unanswered. */
  @GuardedBy("this")
  private boolean isPingUnanswered;

  @GuardedBy("this")
  private long pingSentNanos;

  /** Allows {@code limit} in-flight calls, and notifies the pool whenever a slot is freed. */
  PooledConnection(Connection connection, Clock clock, int limit, Pool pool) {
    this.connection = connection;
    this.clock = clock;
    this.limit = limit;
    this.pool = pool;
    this.openedNanos = clock.nanos();
    this.lastResponseNanos = openedNanos;
  }

  /**
   * Reserves a slot, to be used by {@link #call} or returned by {@link #release}. Returns false if
   * the connection is full or unusable.
   */
  boolean tryReserve() {
    int calls = inFlight.get();
    while (calls < limit && isUsable()) {
      if (inFlight.compareAndSet(calls, calls + 1)) {
        return true;
      }
      calls = inFlight.get();
    }
    return false;
  }

  boolean isUsable() {
    return !retired && connection.isOpen();
  }

  /** Returns whether the client has stopped using this connection. */
  boolean isRetired() {
    return retired;
  }

  int inFlight() {
    return inFlight.get();
  }

  boolean hasResponded() {
    return responded;
  }

  /** Returns the time since the last complete response. */
  long unansweredNanos() {
    return clock.nanos() - lastResponseNanos;
  }

  /** Returns the time since anything arrived, even part of a response. */
  long silentNanos() {
    return Math.min(unansweredNanos(), connection.silentNanos());
  }

  /** Sends a call in a reserved slot. */
  Pending call(RequestContext context, Request request, Reply reply) {
    boolean isLongPoll = request.type().isLongPoll();
    ActiveCall call = new ActiveCall(context, request, reply, !isLongPoll);
    reply.sent();
    call.attachCall(0, connection.call(context, request, call));
    if (isLongPoll) {
      // A long poll is idle most of the time, so it does not keep its slot.
      release();
    }
    return call;
  }

  /** Frees a reserved slot. */
  void release() {
    if (inFlight.decrementAndGet() == 0 && retired) {
      connection.close();
    }
    pool.slotFreed();
  }

  /** Stops accepting calls and closes the connection once the in-flight calls complete. */
  void retire() {
    retired = true;
    if (inFlight.get() == 0) {
      connection.close();
    }
  }

  /** Stops accepting calls because the credentials are outdated. Follow with {@link #retire}. */
  void markStale() {
    stale = true;
    retired = true;
  }

  boolean isStale() {
    return stale;
  }

  /** Closes the connection and fails its calls. */
  void close() {
    retired = true;
    connection.close();
  }

  /** Returns for how long a ping has gone unanswered, or 0 if there is none. */
  synchronized long pingAgeNanos() {
    return isPingUnanswered ? clock.nanos() - pingSentNanos : 0;
  }

  private synchronized void endPing() {
    isPingUnanswered = false;
  }

  /** Pings the node unless a ping is in flight, and closes the connection if it stays silent. */
  void ping(long timeoutNanos) {
    long now = clock.nanos();
    synchronized (this) {
      if (isPingUnanswered) {
        return;
      }
      isPingUnanswered = true;
      pingSentNanos = now;
    }
    connection.call(
        RequestContext.until(now + timeoutNanos),
        new Request.Ping(),
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            recordResponse();
            endPing();
            pool.probe();
          }

          @Override
          public void failed(KvException failure) {
            onPingFailure(failure);
          }
        });
  }

  private void onPingFailure(KvException failure) {
    ErrorCode code = failure.code();
    // A ping can be stuck behind calls to which the node is still responding.
    boolean isOnlyLate =
        code == ErrorCode.DEADLINE_EXCEEDED
            && (silentNanos() < pool.silenceNanos() || connection.silentNanos() < pingAgeNanos());
    if (Pool.mayBeSilence(code) && !isOnlyLate) {
      pingFailed = true;
      retired = true;
      pool.unanswered(null, failure, pingAgeNanos());
      close();
      return;
    }
    endPing();
    switch (code) {
      case DEADLINE_EXCEEDED -> pool.answered(this);
      case CLOSED, CANCELLED -> close();
      case UNAUTHENTICATED -> pool.renew(this);
      default -> recordResponse();
    }
  }

  /** Reports what the failure of a call says about the node, which may be nothing. */
  private void recordFailure(KvException failure) {
    switch (failure.code()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED ->
          pool.unanswered(connection.isOpen() ? this : null, failure, 0);
      case CLOSED -> {
        if (pingFailed) {
          pool.unanswered(null, translate(failure), 0);
        }
      }
      // The client or its transport can cause these without the node.
      case CANCELLED, TOO_LARGE, UNSUPPORTED, INTERNAL -> {}
      default -> recordResponse();
    }
  }

  private void recordResponse() {
    // Calling threads read this object too, so writing it for every response would slow them down.
    long now = clock.nanos();
    if (!responded || now - lastResponseNanos > RESPONSE_RESOLUTION_NANOS) {
      lastResponseNanos = now;
      responded = true;
    }
    pool.answered(this);
  }

  /**
   * Translates failures that concern only this connection into the retryable {@code UNAVAILABLE}. A
   * closed connection or a node with a closed store reports {@code CLOSED}, which callers would
   * take to mean that the client is closed.
   */
  private KvException translate(KvException failure) {
    if (failure.code() != ErrorCode.CLOSED) {
      return failure;
    }
    if (pingFailed) {
      return new KvException(
          ErrorCode.UNAVAILABLE,
          failure.outcome(),
          "closed the connection to " + connection.endpoint() + " because a ping went unanswered",
          failure);
    }
    return new KvException(
        ErrorCode.UNAVAILABLE,
        failure.outcome(),
        connection.endpoint() + " is no longer accepting calls: " + failure.getMessage(),
        failure);
  }

  /** Marks a call that has already been moved to a new connection. */
  private static final class Moved extends ForwardingReply {
    Moved(Reply reply) {
      super(reply);
    }
  }

  /** A call on this connection. Only its first response or failure is passed to the reply. */
  private final class ActiveCall extends StagedCall implements AnswerListener {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final boolean holdsSlot;
    private final long sentNanos = clock.nanos();
    private boolean ended;

    ActiveCall(RequestContext context, Request request, Reply reply, boolean holdsSlot) {
      this.context = context;
      this.request = request;
      this.reply = reply;
      this.holdsSlot = holdsSlot;
    }

    /** Returns true the first time only. */
    private synchronized boolean end() {
      boolean first = !ended;
      ended = true;
      return first;
    }

    private void releaseSlot() {
      if (holdsSlot) {
        release();
      }
    }

    @Override
    public void answered(Response response, boolean last) {
      recordResponse();
      if (end()) {
        if (!last) {
          cancel();
        }
        if (holdsSlot) {
          pool.recordResponseTime(clock.nanos() - sentNanos);
        }
        releaseSlot();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (!end()) {
        return;
      }
      recordFailure(failure);
      if (needsNewLogin(failure)) {
        pool.renew(PooledConnection.this);
        releaseSlot();
        attach(nextStage(), pool.call(context, request, new Moved(reply)));
      } else {
        releaseSlot();
        reply.failed(
            isCutShort(failure) ? new StillReceivingException(failure) : translate(failure));
      }
    }

    private boolean isCutShort(KvException failure) {
      return !holdsSlot
          && failure.code() == ErrorCode.DEADLINE_EXCEEDED
          && context.remainingNanos(clock.nanos()) <= 0
          && connection.silentNanos() < 2 * pool.silenceNanos()
          // The latest bytes were not those of a complete response, such as a pong.
          && connection.silentNanos() < unansweredNanos() - 2 * RESPONSE_RESOLUTION_NANOS;
    }

    private boolean needsNewLogin(KvException failure) {
      boolean isLongPoll = !holdsSlot;
      if (!isLongPoll && failure.outcome() != Outcome.NOT_APPLIED) {
        return false;
      }
      return switch (failure.code()) {
        case UNAUTHENTICATED ->
            !(reply instanceof Moved)
                || (isLongPoll && clock.nanos() - openedNanos >= MIN_LOGIN_NANOS);
        case CLOSED -> stale;
        default -> false;
      };
    }
  }
}
