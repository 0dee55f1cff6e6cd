package dev.quoin.kv.client.batching;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The calls that may share a request: the writes, or the gets of one consistency, to one keyspace
 * in one shard. Thread-safe.
 *
 * <p>Each call is sent at once until the lane is <em>crowded</em>, with more calls than {@link
 * BatchPolicy#directCalls}. Then a call waits while {@link BatchPolicy#sends} requests are in
 * flight. When fewer are, or the first call has waited long enough, all waiting calls are sent in
 * order.
 */
final class Lane implements Interceptor {
  /**
   * How long a lane stays crowded after its crowd has left. The callers of a batch leave together,
   * often for other shards, and the first to return would otherwise go by themselves.
   */
  private static final long CROWDED_NANOS = Duration.ofMillis(200).toNanos();

  /**
   * A call spends at most this part of its remaining time here, so later stages enforce deadlines.
   */
  private static final int WAIT_DIVISOR = 4;

  private final Interceptor next;
  private final Batching batching;
  private final BatchPolicy policy;
  private final Platform platform;

  @GuardedBy("this")
  private List<BatchedCall> waiting = new ArrayList<>();

  /** The calls that wait or are in flight. */
  @GuardedBy("this")
  private int calls;

  @GuardedBy("this")
  private long crowdedUntilNanos;

  /** The requests in flight that were sent in the current {@link #period}. */
  @GuardedBy("this")
  private int requests;

  /** Advances when calls have waited in vain, so that a stuck request delays no further ones. */
  @GuardedBy("this")
  private int period;

  /** When the waiting calls may be sent. */
  @GuardedBy("this")
  private long lingerEndNanos;

  /** When they are sent regardless of the requests in flight. */
  @GuardedBy("this")
  private long dueNanos;

  @GuardedBy("this")
  private boolean isTimerSet;

  @GuardedBy("this")
  private long timerNanos;

  Lane(Interceptor next, Batching batching, BatchPolicy policy, Platform platform) {
    this.next = next;
    this.batching = batching;
    this.policy = policy;
    this.platform = platform;
    this.crowdedUntilNanos = platform.clock().nanos();
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    Flight alone = null;
    BatchedCall call = null;
    synchronized (this) {
      long now = platform.clock().nanos();
      calls++;
      if (waiting.isEmpty() && hasRoom(now) && policy.lingerNanos() == 0) {
        alone = startFlight(1);
      } else {
        call = new BatchedCall(context, request, reply);
        enqueue(call, now);
      }
    }
    if (call == null) {
      return Objects.requireNonNull(alone).call(context, request, reply);
    }
    batching.waits(call);
    if (policy.lingerNanos() != 0) {
      sendIfReady();
    }
    return call;
  }

  @GuardedBy("this")
  private boolean hasRoom(long now) {
    boolean isCrowded = calls > policy.directCalls() || now - crowdedUntilNanos < 0;
    return !isCrowded || requests < policy.sends();
  }

  @GuardedBy("this")
  private void enqueue(BatchedCall call, long now) {
    long due =
        now + Math.min(policy.maxWaitNanos(), call.context.remainingNanos(now) / WAIT_DIVISOR);
    if (waiting.isEmpty()) {
      lingerEndNanos = now + policy.lingerNanos();
    }
    if (waiting.isEmpty() || due - dueNanos < 0) {
      dueNanos = due;
      setTimer(now);
    }
    waiting.add(call);
  }

  /** A timer that is set early enough is reused, so a busy lane needs few. */
  @GuardedBy("this")
  private void setTimer(long now) {
    long at = lingerEndNanos - now > 0 && lingerEndNanos - dueNanos < 0 ? lingerEndNanos : dueNanos;
    if (!isTimerSet || at - timerNanos < 0) {
      platform.scheduler().schedule(() -> onTimer(at), Duration.ofNanos(Math.max(0, at - now)));
      isTimerSet = true;
      timerNanos = at;
    }
  }

  private void onTimer(long at) {
    long now = platform.clock().nanos();
    sendIfReady();
    synchronized (this) {
      isTimerSet &= timerNanos != at;
      if (!waiting.isEmpty()) {
        setTimer(now);
      }
    }
  }

  private void sendIfReady() {
    Map<CallBatch, Flight> flights = new LinkedHashMap<>();
    synchronized (this) {
      long now = platform.clock().nanos();
      boolean hasLingered = now - lingerEndNanos >= 0 || waiting.size() >= policy.maxCalls();
      if (waiting.isEmpty() || !((hasRoom(now) && hasLingered) || now - dueNanos >= 0)) {
        return;
      }
      if (!hasRoom(now)) {
        period++;
        requests = 0;
      }
      calls -= waiting.size();
      for (CallBatch batch : CallBatch.of(waiting, batching, next, platform)) {
        calls += batch.size();
        flights.put(batch, startFlight(batch.size()));
      }
      waiting = new ArrayList<>();
    }
    // In one burst, the batches reach the node together, and so share a log entry or a read round.
    Burst.run(() ->
        flights.forEach((batch, flight) -> {
          if (!batch.send(flight)) {
            flight.end();
          }
        }));
  }

  @GuardedBy("this")
  private Flight startFlight(int size) {
    requests++;
    return new Flight(size, period);
  }

  /** One request with some calls, which counts as in flight until it ends. */
  private final class Flight implements Interceptor {
    private final int size;
    private final int sentIn;

    Flight(int size, int sentIn) {
      this.size = size;
      this.sentIn = sentIn;
    }

    void end() {
      synchronized (Lane.this) {
        if (calls > policy.directCalls()) {
          crowdedUntilNanos = platform.clock().nanos() + CROWDED_NANOS;
        }
        calls -= size;
        requests -= sentIn == period ? 1 : 0;
        if (waiting.isEmpty()) {
          return;
        }
      }
      sendIfReady();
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
              end();
              super.answered(response);
            }

            @Override
            public void failed(KvException failure) {
              end();
              super.failed(failure);
            }
          });
    }
  }
}
