package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.spi.internal.retry.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Limits the number of in-flight calls, and rejects new calls once the client is closing.
 *
 * <p>Calls to a shard without a leader hold their slots until their deadlines. Some of them fail
 * early when a call to another shard would otherwise be rejected.
 *
 * <p>It also enforces deadlines as a last resort. A transport times out a call on the I/O thread
 * that delivers its response. If that thread is blocked, this class fails the call shortly after
 * the deadline.
 */
public final class Bulkhead implements Interceptor {
  /** The interval between checks for overdue calls. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** How long after the deadline the transport may still time out a call itself. */
  private static final long GRACE_NANOS = Duration.ofMillis(100).toNanos();

  private final Interceptor next;
  private final BulkheadOptions options;
  private final Predicate<Request> lacksLeader;
  private final Platform platform;
  private final WaitingCalls waiting;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Set<Admitted> calls = ConcurrentHashMap.newKeySet();
  private final SerialTask admit = new SerialTask(this::admitWaiting);
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private final AtomicBoolean checkScheduled = new AtomicBoolean();
  private volatile boolean closing;

  /** False from a futile search for calls without a leader until the next check. */
  private volatile boolean mayShed = true;

  public Bulkhead(
      Interceptor next,
      BulkheadOptions options,
      Predicate<Request> lacksLeader,
      Platform platform) {
    this.lacksLeader = lacksLeader;
    this.next = next;
    this.options = options;
    this.platform = platform;
    this.waiting = new WaitingCalls(platform, "a free slot (too many calls are in flight)");
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (closing) {
      reply.failed(closed());
      return Pending.ENDED;
    }
    int ahead = waiting.size();
    if (ahead == 0 && tryAcquire()) {
      return dispatch(context, request, reply);
    }
    if (ahead >= options.maxWaiting() && !shedFor(request)) {
      reply.failed(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "too many calls: %s in flight (limit %s) and %s waiting (limit %s); see BulkheadOptions"
                  .formatted(inFlight.get(), options.maxCalls(), ahead, options.maxWaiting())));
      return Pending.ENDED;
    }
    Pending pending = waiting.add(context, request, reply);
    if (closing) {
      waiting.failAll(closed());
    }
    admit.run();
    return pending;
  }

  /** Fails calls that lack a leader, in favor of one that does not. Returns whether it did. */
  private boolean shedFor(Request request) {
    if (!mayShed || lacksLeader.test(request)) {
      return false;
    }
    // Many at once, because the search reads all calls.
    List<Admitted> stuck =
        calls.stream()
            .filter(
                call ->
                    !call.shed
                        && !RequestType.of(call.request).isLongPoll()
                        && lacksLeader.test(call.request))
            .limit(Math.max(1, options.maxCalls() / 8))
            .toList();
    mayShed = !stuck.isEmpty();
    stuck.forEach(Admitted::shed);
    return !stuck.isEmpty();
  }

  /** Returns an interceptor that sends calls straight to {@code node}, regardless of the limit. */
  public Interceptor to(Interceptor node) {
    return (context, request, reply) -> {
      if (closing) {
        reply.failed(closed());
        return Pending.ENDED;
      }
      inFlight.incrementAndGet();
      return dispatch(node, context, request, reply);
    };
  }

  public int inFlight() {
    return inFlight.get();
  }

  public int waiting() {
    return waiting.size();
  }

  /** Throws {@code CLOSED} if the client is closing or closed. */
  public void checkOpen() {
    if (closing) {
      throw closed();
    }
  }

  /** Stops admitting calls. The future completes with true when no call is in flight. */
  public CompletableFuture<Boolean> close() {
    closing = true;
    waiting.failAll(closed());
    for (Admitted call : calls) {
      // A long poll would otherwise stay open until the next change.
      if (RequestType.of(call.request).isLongPoll()) {
        call.evict();
      }
    }
    if (inFlight.get() == 0) {
      drained.complete(true);
    }
    return drained;
  }

  /** Fails the calls that are still in flight with {@code CLOSED}. */
  public void evict() {
    calls.forEach(Admitted::evict);
  }

  private boolean tryAcquire() {
    int count = inFlight.get();
    while (count < options.maxCalls()) {
      if (inFlight.compareAndSet(count, count + 1)) {
        return true;
      }
      count = inFlight.get();
    }
    return false;
  }

  private Pending dispatch(RequestContext context, Request request, Reply reply) {
    return dispatch(next, context, request, reply);
  }

  private Pending dispatch(
      Interceptor chain, RequestContext context, Request request, Reply reply) {
    Admitted call = new Admitted(context, request, reply);
    calls.add(call);
    scheduleCheck();
    call.attach(call.nextStage(), chain.call(context, request, call));
    if (RequestType.of(request).isLongPoll()) {
      // A long poll is idle most of the time, so it does not count against the limit.
      release();
      admit.run();
    }
    return call;
  }

  private void scheduleCheck() {
    if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
      try {
        platform.scheduler().schedule(this::expireOverdue, CHECK_INTERVAL);
      } catch (OutOfMemoryError e) {
        // Otherwise no call would schedule a check again.
        checkScheduled.set(false);
        throw e;
      }
    }
  }

  private void expireOverdue() {
    checkScheduled.set(false);
    mayShed = true;
    long now = platform.clock().nanos();
    for (Admitted call : calls) {
      if (call.context.remainingNanos(now) < -GRACE_NANOS) {
        platform.scheduler().execute(call::expire);
      }
    }
    if (!calls.isEmpty()) {
      scheduleCheck();
    }
  }

  private void admitWaiting() {
    while (waiting.size() > 0 && tryAcquire()) {
      if (!waiting.startFirst(this::dispatch)) {
        release();
      }
    }
  }

  private void release() {
    if (inFlight.decrementAndGet() == 0 && closing) {
      drained.complete(true);
    }
  }

  private static KvException closed() {
    return KvException.notApplied(ErrorCode.CLOSED, "the client is closed");
  }

  private final class Admitted extends StagedCall implements Reply {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean evicted;
    private volatile boolean shed;

    Admitted(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    /** Fails this call because the transport did not time it out. */
    void expire() {
      failed(
          new KvException(
              ErrorCode.DEADLINE_EXCEEDED,
              Outcomes.ifUnknown(request.isWrite()),
              "the deadline passed and the transport did not time out the call;"
                  + " the process is overloaded, or a listener or tracer blocks an I/O thread"));
      cancel();
    }

    void shed() {
      shed = true;
      cancel();
    }

    void evict() {
      evicted = true;
      cancel();
    }

    @Override
    public void attemptFailed(KvException failure) {
      reply.attemptFailed(failure);
    }

    @Override
    public void answered(Response response) {
      if (end()) {
        reply.answered(response);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (!end()) {
        return;
      }
      boolean cancelled = failure.code() == ErrorCode.CANCELLED;
      if (cancelled && evicted) {
        reply.failed(
            new KvException(
                ErrorCode.CLOSED, failure.outcome(), "the client was closed during the call"));
      } else if (cancelled && shed) {
        reply.failed(
            new KvException(
                ErrorCode.UNAVAILABLE,
                failure.outcome(),
                "the shard has no leader, and the client ended the call early to admit calls to other shards; see BulkheadOptions"));
      } else {
        reply.failed(failure);
      }
    }

    private boolean end() {
      if (!ended.compareAndSet(false, true)) {
        return false;
      }
      calls.remove(this);
      if (!RequestType.of(request).isLongPoll()) {
        release();
        if (waiting.size() > 0) {
          admit.run();
        }
      }
      return true;
    }
  }
}
