package dev.quoin.kv.client.batching;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.internal.Burst;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The calls that may share a request: the writes, or the gets of one consistency, to one keyspace
 * in one shard. Thread-safe.
 *
 * <p>A call is sent at once unless {@link BatcherOptions#sends} requests are in flight. Then it
 * waits for a response, upon which all waiting calls are sent, in as many batches as they need. So
 * a call waits for about one round trip, and the lane never limits the throughput.
 *
 * <p>The callers of a batch often make their next calls at once. If the first of those were sent,
 * the others would wait a whole round trip for them. So after a batch's response, new calls wait
 * until the continuations of its calls have run.
 *
 * <p>A timer acts only if responses are missing. A request that takes much longer than usual, for
 * example because its key is locked, no longer counts as in flight. And no call waits here for more
 * than a quarter of its remaining time, so later stages enforce all deadlines.
 */
final class Lane implements Interceptor {
  /** A request is stalled after this multiple of the usual latency, and the following minimum. */
  private static final int STALL_FACTOR = 4;

  private static final long MIN_STALL_NANOS = Duration.ofMillis(20).toNanos();

  /** A call spends at most this part of its remaining time in the lane, and in a stalled batch. */
  private static final int WAIT_DIVISOR = 4;

  /** How many of the latest batches a call tries to join, which keeps sorting them linear. */
  private static final int OPEN_BATCHES = 4;

  private final Interceptor next;
  private final Batching batching;
  private final BatcherOptions options;
  private final long lingerNanos;
  private final Executor callbacks;
  private final Clock clock;
  private final Scheduler scheduler;

  /** The requests that count as in flight, oldest first. */
  @GuardedBy("this")
  private final ArrayDeque<Flight> inFlight = new ArrayDeque<>();

  @GuardedBy("this")
  private List<BatchedCall> waiting = new ArrayList<>();

  /** The batch whose continuations new calls wait for, or null. It still counts as in flight. */
  @GuardedBy("this")
  private @Nullable Flight completing;

  /** When the first of the waiting calls arrived. */
  @GuardedBy("this")
  private long waitingSinceNanos;

  /** When the waiting calls are sent regardless of the requests in flight. */
  @GuardedBy("this")
  private long dueNanos;

  /** The moving average of the latency. */
  @GuardedBy("this")
  private long usualNanos = MIN_STALL_NANOS / STALL_FACTOR;

  /** When a stalled request last counted toward the average. */
  @GuardedBy("this")
  private long lastStallNanos;

  @GuardedBy("this")
  private boolean isTimerSet;

  @GuardedBy("this")
  private long timerNanos;

  Lane(
      Interceptor next,
      Batching batching,
      BatcherOptions options,
      Executor callbacks,
      Platform platform) {
    this.callbacks = callbacks;
    this.next = next;
    this.batching = batching;
    this.options = options;
    this.lingerNanos = Arguments.nanos(options.linger());
    this.clock = platform.clock();
    this.scheduler = platform.scheduler();
    this.lastStallNanos = clock.nanos();
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    Flight alone = null;
    BatchedCall call = new BatchedCall(context, request, reply);
    boolean isFirst = false;
    synchronized (this) {
      if (waiting.isEmpty() && hasRoom() && lingerNanos == 0) {
        alone = startFlight(null);
      } else {
        isFirst = enqueue(call);
      }
    }
    if (alone != null) {
      return alone.call(context, request, reply);
    }
    if (isFirst) {
      batching.prepare(call);
    }
    if (lingerNanos != 0) {
      sendIfReady();
    }
    return call;
  }

  /** Returns whether no other call was waiting. */
  @GuardedBy("this")
  private boolean enqueue(BatchedCall call) {
    long now = clock.nanos();
    long due = now + call.context.remainingNanos(now) / WAIT_DIVISOR;
    boolean isFirst = waiting.isEmpty();
    waiting.add(call);
    if (isFirst) {
      waitingSinceNanos = now;
    }
    if (isFirst || due - dueNanos < 0) {
      dueNanos = due;
      setTimer(now);
    }
    return isFirst;
  }

  @GuardedBy("this")
  private Flight startFlight(@Nullable CallBatch batch) {
    Flight flight = new Flight(batch);
    inFlight.add(flight);
    return flight;
  }

  private void sendIfReady() {
    List<Flight> flights = new ArrayList<>();
    synchronized (this) {
      long now = clock.nanos();
      if (!isReady(now)) {
        return;
      }
      for (CallBatch batch : sort(waiting, now)) {
        if (batch.size() > 0) {
          flights.add(startFlight(batch));
        }
      }
      waiting = new ArrayList<>();
      setTimer(now);
    }
    // In one burst, the batches reach the node together, and so share a log entry or a read round.
    Burst.run(() -> flights.forEach(Flight::sendBatch));
  }

  @GuardedBy("this")
  private boolean isReady(long now) {
    if (waiting.isEmpty()) {
      return false;
    }
    boolean hasLingered =
        now - waitingSinceNanos >= lingerNanos || waiting.size() >= options.maxCalls();
    return (hasRoom() && hasLingered) || now - dueNanos >= 0;
  }

  @GuardedBy("this")
  private boolean hasRoom() {
    return completing == null && inFlight.size() < options.sends();
  }

  private List<CallBatch> sort(List<BatchedCall> calls, long now) {
    List<CallBatch> batches = new ArrayList<>();
    for (BatchedCall call : calls) {
      int open = Math.max(0, batches.size() - OPEN_BATCHES);
      while (open < batches.size() && !batches.get(open).offer(call)) {
        open++;
      }
      if (open == batches.size()) {
        CallBatch batch = new CallBatch(batching, next, call, now);
        batch.offer(call);
        batches.add(batch);
      }
    }
    return batches;
  }

  @GuardedBy("this")
  private long stallNanos() {
    return Math.max(MIN_STALL_NANOS, STALL_FACTOR * usualNanos);
  }

  /** Sets the timer for the next event that no response will cause, unless it is set earlier. */
  @GuardedBy("this")
  private void setTimer(long now) {
    long delay = Long.MAX_VALUE;
    if (!waiting.isEmpty()) {
      long lingerLeft = lingerNanos - (now - waitingSinceNanos);
      delay = Math.min(dueNanos - now, lingerLeft > 0 ? lingerLeft : Long.MAX_VALUE);
    }
    for (Flight flight : inFlight) {
      if (!waiting.isEmpty() || flight.batch != null) {
        delay = Math.min(delay, nanosUntilStalled(flight, now));
      }
    }

    if (delay != Long.MAX_VALUE && (!isTimerSet || delay < timerNanos - now)) {
      long at = now + delay;
      scheduler.schedule(() -> onTimer(at), Duration.ofNanos(Math.max(0, delay)));
      isTimerSet = true;
      timerNanos = at;
    }
  }

  /** A batch stalls in time for its calls to succeed by themselves. */
  @GuardedBy("this")
  private long nanosUntilStalled(Flight flight, long now) {
    long allowed = stallNanos();
    if (flight.batch != null) {
      allowed =
          Math.min(allowed, (flight.batch.deadlineNanos() - flight.startNanos) / WAIT_DIVISOR);
    }
    return flight.startNanos + allowed - now;
  }

  private void onTimer(long at) {
    List<Flight> stalled = new ArrayList<>();
    synchronized (this) {
      isTimerSet &= timerNanos != at;
      long now = clock.nanos();
      for (Flight flight : inFlight) {
        if (nanosUntilStalled(flight, now) <= 0) {
          stalled.add(flight);
        }
      }
      for (Flight flight : stalled) {
        remove(flight);
      }
    }
    stalled.forEach(Flight::stalled);
    sendIfReady();
    synchronized (this) {
      setTimer(clock.nanos());
    }
  }

  @GuardedBy("this")
  private void remove(Flight flight) {
    inFlight.remove(flight);
    if (completing == flight) {
      completing = null;
    }
  }

  /** Makes new calls wait until a batch has ended or stalled. */
  private synchronized void holdFor(Flight flight) {
    if (inFlight.contains(flight)) {
      completing = flight;
    }
  }

  /**
   * Adds the latency of a response to the average. Stalled requests count little, and only once per
   * round trip, so that the average follows a slow link but not a locked key.
   */
  private synchronized void measure(Flight flight) {
    long now = clock.nanos();
    long latency = now - flight.startNanos;
    if (latency > stallNanos()) {
      if (flight.startNanos - lastStallNanos < 0) {
        return;
      }
      lastStallNanos = now;
      latency = stallNanos();
    }
    usualNanos += (latency - usualNanos) / 8;
  }

  private void ended(Flight flight) {
    synchronized (this) {
      remove(flight);
      if (waiting.isEmpty()) {
        return;
      }
    }
    sendIfReady();
  }

  /** One request, which counts as in flight from its creation until it ends or stalls. */
  private final class Flight implements Interceptor {
    final long startNanos = clock.nanos();
    final @Nullable CallBatch batch;

    Flight(@Nullable CallBatch batch) {
      this.batch = batch;
    }

    void sendBatch() {
      if (!Objects.requireNonNull(batch).send(this)) {
        ended(this);
      }
    }

    void stalled() {
      if (batch != null) {
        batch.hedgeGets();
      }
    }

    @Override
    public Pending call(RequestContext context, Request request, Reply reply) {
      return next.call(
          context,
          request,
          new ForwardingReply(reply) {
            @Override
            public void answered(Response response) {
              batching.answered(response);
              measure(Flight.this);
              if (batch == null || batch.size() == 1) {
                ended(Flight.this);
                super.answered(response);
              } else {
                holdFor(Flight.this);
                super.answered(response);
                callbacks.execute(() -> ended(Flight.this));
              }
            }

            @Override
            public void failed(KvException failure) {
              ended(Flight.this);
              super.failed(failure);
            }
          });
    }
  }
}
