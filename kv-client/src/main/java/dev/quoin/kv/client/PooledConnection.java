package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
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
 * A connection of a pool with the calls on it. A connection that takes no more calls, because the
 * node drains or it broke, is closed when its last call has ended.
 */
final class PooledConnection {
  private final Connection connection;
  private final Clock clock;
  private final int limit;
  private final Runnable released;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicBoolean pinging = new AtomicBoolean();
  private volatile long heardNanos;
  private volatile boolean heard;
  private volatile boolean served;
  private volatile boolean retired;
  private volatile boolean silent;

  /**
   * Takes a connection into a pool.
   *
   * @param limit how many calls are under way on it at most
   * @param released is run whenever there is room for one more
   */
  PooledConnection(Connection connection, Clock clock, int limit, Runnable released) {
    this.connection = connection;
    this.clock = clock;
    this.limit = limit;
    this.released = released;
    this.heardNanos = clock.nanos();
  }

  /** Takes room for a call, which {@link #call} or {@link #release} gives back; false if full. */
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

  /** Returns whether it takes calls at all. */
  boolean isUsable() {
    return !retired && connection.isOpen();
  }

  /** Returns whether this side has let no more calls on. */
  boolean isRetired() {
    return retired;
  }

  int inFlight() {
    return inFlight.get();
  }

  boolean wasHeard() {
    return heard;
  }

  long silentNanos() {
    return clock.nanos() - heardNanos;
  }

  /** Makes a call for which there is room. */
  Pending call(RequestContext context, Request request, Reply reply) {
    boolean waits = RequestType.of(request).isLongPoll();
    Answering call = new Answering(reply, !waits);
    reply.sent();
    call.made(connection.call(context, request, call));
    if (waits) {
      // For most of its time it only waits, and takes no room from others.
      release();
    }
    return call;
  }

  /** Gives back room that was taken. */
  void release() {
    if (inFlight.decrementAndGet() == 0 && retired) {
      connection.close();
    }
    released.run();
  }

  /** Lets no more calls on; those that are under way may end. */
  void retire() {
    retired = true;
    if (inFlight.get() == 0) {
      connection.close();
    }
  }

  /** Ends it with all its calls. */
  void close() {
    retired = true;
    connection.close();
  }

  /** Asks the node whether it is there, and gives the connection up if it does not say so. */
  void ping(long timeoutNanos, Consumer<KvException> ill) {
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
            hear();
          }

          @Override
          public void failed(KvException failure) {
            pinging.set(false);
            switch (failure.code()) {
              case DEADLINE_EXCEEDED, UNAVAILABLE -> {
                silent = true;
                ill.accept(failure);
                close();
              }
              case CLOSED, CANCELLED -> close();
              default -> hear();
            }
          }
        });
  }

  private void hear() {
    heardNanos = clock.nanos();
    heard = true;
  }

  /**
   * A connection that was closed under a call, or a node whose store is, tells of CLOSED, which is
   * the word for a closed client: here it says no more than that the node cannot be asked this way.
   */
  private KvException seenFromOutside(KvException failure) {
    if (failure.code() == ErrorCode.UNAUTHENTICATED && served) {
      // A token is over, say: the next connection says who calls as that is known by then.
      retire();
      return KvException.notApplied(
          ErrorCode.UNAVAILABLE, connection.endpoint() + ": " + failure.getMessage(), failure);
    }
    if (failure.code() != ErrorCode.CLOSED) {
      return failure;
    }
    if (silent) {
      return new KvException(
          ErrorCode.UNAVAILABLE,
          failure.outcome(),
          connection.endpoint() + " did not answer a ping, so that the connection was given up",
          failure);
    }
    return new KvException(
        ErrorCode.UNAVAILABLE,
        failure.outcome(),
        connection.endpoint() + " takes no more calls: " + failure.getMessage(),
        failure);
  }

  /** A call on this connection, which has ended for its caller when it was told once. */
  private final class Answering implements AnswerListener, Pending {
    private final Reply reply;
    private final boolean hasRoom;
    private final AtomicBoolean ended = new AtomicBoolean();
    private @Nullable Call call;
    private boolean cancelled;

    Answering(Reply reply, boolean hasRoom) {
      this.reply = reply;
      this.hasRoom = hasRoom;
    }

    private void giveRoomBack() {
      if (hasRoom) {
        release();
      }
    }

    void made(Call itsCall) {
      boolean late;
      synchronized (this) {
        call = itsCall;
        late = cancelled;
      }
      if (late) {
        itsCall.cancel();
      }
    }

    @Override
    public void answered(Response response, boolean last) {
      hear();
      served = true;
      if (ended.compareAndSet(false, true)) {
        if (!last) {
          cancel();
        }
        giveRoomBack();
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (ended.compareAndSet(false, true)) {
        KvException seen = seenFromOutside(failure);
        giveRoomBack();
        reply.failed(seen);
      }
    }

    @Override
    public void cancel() {
      Call made;
      synchronized (this) {
        cancelled = true;
        made = call;
      }
      if (made != null) {
        made.cancel();
      }
    }
  }
}
