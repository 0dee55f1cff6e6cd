package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection in a pool, with a count of its in-flight calls. A retired connection accepts no new
 * calls and closes when its last call completes.
 */
final class PooledConnection {
  private static final long RESPONSE_RESOLUTION_NANOS = 1_000_000;

  private final Connection connection;
  private final Clock clock;
  private final int limit;
  private final Runnable released;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicBoolean pinging = new AtomicBoolean();
  private volatile long lastResponseNanos;
  private volatile boolean responded;
  private volatile boolean served;
  private volatile boolean retired;
  private volatile boolean pingFailed;

  /** Allows {@code limit} in-flight calls, and runs {@code released} whenever a slot is freed. */
  PooledConnection(Connection connection, Clock clock, int limit, Runnable released) {
    this.connection = connection;
    this.clock = clock;
    this.limit = limit;
    this.released = released;
    this.lastResponseNanos = clock.nanos();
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

  long silentNanos() {
    return clock.nanos() - lastResponseNanos;
  }

  /** Sends a call in a reserved slot. */
  Pending call(RequestContext context, Request request, Reply reply) {
    boolean isLongPoll = RequestType.of(request).isLongPoll();
    ActiveCall call = new ActiveCall(reply, !isLongPoll);
    reply.sent();
    call.started(connection.call(context, request, call));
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
    released.run();
  }

  /** Stops accepting calls and closes the connection once the in-flight calls complete. */
  void retire() {
    retired = true;
    if (inFlight.get() == 0) {
      connection.close();
    }
  }

  /** Closes the connection and fails its calls. */
  void close() {
    retired = true;
    connection.close();
  }

  /** Pings the node, and closes the connection if the node does not respond in time. */
  void ping(long timeoutNanos, Consumer<KvException> onFailure) {
    if (!pinging.compareAndSet(false, true)) {
      return;
    }
    connection.call(
        RequestContext.until(clock.nanos() + timeoutNanos),
        new Request.Ping(),
        new AnswerListener() {
          @Override
          public void answered(Response response, boolean last) {
            pinging.set(false);
            recordResponse();
          }

          @Override
          public void failed(KvException failure) {
            pinging.set(false);
            switch (failure.code()) {
              case DEADLINE_EXCEEDED, UNAVAILABLE -> {
                pingFailed = true;
                onFailure.accept(failure);
                close();
              }
              case CLOSED, CANCELLED -> close();
              default -> recordResponse();
            }
          }
        });
  }

  private void recordResponse() {
    // Calling threads read this object too, so writing it for every response would slow them down.
    long now = clock.nanos();
    if (!responded || now - lastResponseNanos > RESPONSE_RESOLUTION_NANOS) {
      lastResponseNanos = now;
      responded = true;
    }
  }

  /**
   * Translates failures that concern only this connection into the retryable {@code UNAVAILABLE}. A
   * closed connection or a node with a closed store reports {@code CLOSED}, which callers would
   * take to mean that the client is closed.
   */
  private KvException translate(KvException failure) {
    if (failure.code() == ErrorCode.UNAUTHENTICATED && served) {
      // The credentials worked before, so a token has probably expired. A new connection will fetch
      // fresh credentials.
      retire();
      return KvException.notApplied(
          ErrorCode.UNAVAILABLE, connection.endpoint() + ": " + failure.getMessage(), failure);
    }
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

  /** A call on this connection. Only its first response or failure is passed to the reply. */
  private final class ActiveCall implements AnswerListener, Pending {
    private final Reply reply;
    private final boolean holdsSlot;
    private final AtomicBoolean ended = new AtomicBoolean();
    private @Nullable Call call;
    private boolean cancelled;

    ActiveCall(Reply reply, boolean holdsSlot) {
      this.reply = reply;
      this.holdsSlot = holdsSlot;
    }

    private void releaseSlot() {
      if (holdsSlot) {
        release();
      }
    }

    void started(Call transportCall) {
      boolean alreadyCancelled;
      synchronized (this) {
        call = transportCall;
        alreadyCancelled = cancelled;
      }
      if (alreadyCancelled) {
        transportCall.cancel();
      }
    }

    @Override
    public void answered(Response response, boolean last) {
      recordResponse();
      if (!served) {
        served = true;
      }
      if (ended.compareAndSet(false, true)) {
        if (!last) {
          cancel();
        }
        releaseSlot();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (ended.compareAndSet(false, true)) {
        KvException translated = translate(failure);
        releaseSlot();
        reply.failed(translated);
      }
    }

    @Override
    public void cancel() {
      Call current;
      synchronized (this) {
        cancelled = true;
        current = call;
      }
      if (current != null) {
        current.cancel();
      }
    }
  }
}
