package dev.quoin.kv.client.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.internal.call.WorkStart;
import dev.quoin.kv.internal.concurrent.InsertionOrderedSet;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of in-flight calls. Further calls wait in order, in which a transaction's calls
 * count from {@linkplain WorkStart its start}.
 *
 * <p>Calls to a shard without a leader last until their deadlines, and must not keep the calls to
 * other shards out. They therefore move to slots of their own. If the application has set its own
 * limits, only {@link Renewals} exceed them, and some calls fail early instead.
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
  private final boolean queuesAll;
  private final Slots common;
  private final Slots leaderless;
  private final Set<Admitted> calls = new InsertionOrderedSet<>();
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
    this.queuesAll = queuesAll(options);
    this.common =
        new Slots(
            options.maxCalls(),
            queuesAll,
            "a free slot (too many calls are in flight)",
            this::dispatchCommon,
            platform);
    this.leaderless =
        new Slots(
            options.maxCalls(),
            queuesAll,
            "a leader of its shard",
            this::dispatchLeaderless,
            platform);
  }

  /** Returns whether only their memory limits the waiting calls. */
  public static boolean queuesAll(BulkheadOptions options) {
    return options.equals(BulkheadOptions.defaults());
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (closing) {
      reply.failed(closed());
      return Pending.ENDED;
    }
    if (common.tryTake()) {
      return dispatchCommon(context, request, reply);
    }
    if (Renewals.isRenewal(request)
        || (queuesAll
            && (request.isOfLease()
                || request.type().isLongPoll()
                || request instanceof Request.CloseSnapshot))) {
      common.take();
      return dispatch(common, next, context, request, reply);
    }
    int ahead = common.waiting();
    if (ahead >= options.maxWaiting() && !shedFor(request)) {
      reply.failed(
          KvException.notApplied(
              ErrorCode.OVERLOADED,
              "too many calls: %s in flight (limit %s) and %s waiting (limit %s); see BulkheadOptions"
                  .formatted(inFlight(), options.maxCalls(), ahead, options.maxWaiting())));
      return Pending.ENDED;
    }
    return common.await(context, request, reply, reply.beganNanos(platform.clock().nanos()));
  }

  /** Fails calls that lack a leader, in favor of one that does not. Returns whether it did. */
  private boolean shedFor(Request request) {
    if (!mayShed || lacksLeader.test(request)) {
      return false;
    }
    // Many at once, because the search reads all calls.
    List<Admitted> stuck =
        calls.stream()
            .filter(call ->
                !call.shed && !call.request.type().isLongPoll() && lacksLeader.test(call.request))
            .limit(Math.max(1, options.maxCalls() / 8))
            .toList();
    mayShed = !stuck.isEmpty();
    stuck.forEach(Admitted::shed);
    return !stuck.isEmpty();
  }

  /** Returns an interceptor that sends calls straight to {@code node}, regardless of the limit. */
  public Interceptor to(Interceptor node) {
    return (context, request, reply) -> {
      common.take();
      return dispatch(common, node, context, request, reply);
    };
  }

  public int inFlight() {
    return common.taken() + leaderless.taken();
  }

  public int waiting() {
    return common.waiting() + leaderless.waiting();
  }

  /** Fails all calls, and any later one, with {@code CLOSED}. */
  public void close() {
    closing = true;
    common.failWaiting(closed());
    leaderless.failWaiting(closed());
    calls.forEach(Admitted::evict);
  }

  private Pending dispatchCommon(RequestContext context, Request request, Reply reply) {
    if (leaderless.taken() > 0 && lacksLeader.test(request)) {
      common.release(0);
      return leaderless.await(context, request, reply, 0);
    }
    return dispatch(common, next, context, request, reply);
  }

  private Pending dispatchLeaderless(RequestContext context, Request request, Reply reply) {
    return dispatch(leaderless, next, context, request, reply);
  }

  /** Starts a call that has taken one of the slots. */
  private Pending dispatch(
      Slots slots, Interceptor chain, RequestContext context, Request request, Reply reply) {
    Admitted call = new Admitted(slots, context, request, reply);
    slots.hold(call.bytes);
    calls.add(call);
    if (closing) {
      call.failed(closed());
      return Pending.ENDED;
    }
    scheduleCheck();
    call.attach(call.nextStage(), chain.call(context, request, call));
    if (request.type().isLongPoll()) {
      // A long poll is idle most of the time, so it does not count against the limit.
      call.releaseSlot();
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
      } else if (queuesAll && common.waiting() > 0 && lacksLeader.test(call.request)) {
        call.moveToLeaderless();
      }
    }
    if (!calls.isEmpty()) {
      scheduleCheck();
    }
  }

  private static KvException closed() {
    return KvException.notApplied(ErrorCode.CLOSED, "the client is closed");
  }

  private final class Admitted extends StagedCall implements Reply {
    private final RequestContext context;
    private final Request request;
    private final long bytes;
    private final Reply reply;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean evicted;
    private volatile boolean shed;

    @GuardedBy("this")
    private @Nullable Slots slots;

    Admitted(Slots slots, RequestContext context, Request request, Reply reply) {
      this.slots = slots;
      this.context = context;
      this.request = request;
      this.bytes = request.bytes();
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

    void moveToLeaderless() {
      synchronized (this) {
        if (slots != common) {
          return;
        }
        slots = leaderless;
        leaderless.take();
        leaderless.hold(bytes);
      }
      common.release(bytes);
    }

    void releaseSlot() {
      Slots held;
      synchronized (this) {
        held = slots;
        slots = null;
      }
      if (held != null) {
        held.release(bytes);
      }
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
    public Thread caller() {
      return reply.caller();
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
      releaseSlot();
      return true;
    }
  }
}
