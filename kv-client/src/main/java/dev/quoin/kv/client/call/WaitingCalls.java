package dev.quoin.kv.client.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of calls that cannot be sent yet. A call that runs out of time in the queue fails
 * with the outcome {@code NOT_APPLIED}. The thread that removes a call from the queue is
 * responsible for starting or failing it. Thread-safe.
 */
public final class WaitingCalls {
  private final Platform platform;
  private final String awaited;

  @GuardedBy("this")
  private final NavigableSet<WaitingCall> queue =
      new TreeSet<>(
          Comparator.<WaitingCall>comparingLong(call -> call.rank)
              .thenComparingLong(call -> call.number));

  @GuardedBy("this")
  private long added;

  /** The calls that {@link #postponeLate} has moved behind the others, oldest first. */
  @GuardedBy("this")
  private final Set<WaitingCall> late = new LinkedHashSet<>();

  private final RecentFailures recentFailures = new RecentFailures();

  /** The queue's size, readable without the lock because every call checks it. */
  private volatile int size;

  /** Creates a queue whose error messages say that the calls were waiting for {@code awaited}. */
  public WaitingCalls(Platform platform, String awaited) {
    this.platform = platform;
    this.awaited = awaited;
  }

  /** Queues a call that rides out an outage, and so may wait until its deadline. */
  public Pending add(RequestContext context, Request request, Reply reply) {
    return add(context, request, reply, false, 0);
  }

  /** Queues a call behind too many others. A write {@linkplain WriteWait gives up earlier}. */
  public Pending addForRoom(RequestContext context, Request request, Reply reply) {
    return addForRoom(context, request, reply, 0);
  }

  /** Like the other {@code addForRoom}, but the call goes ahead of those with a higher rank. */
  Pending addForRoom(RequestContext context, Request request, Reply reply, long rank) {
    return add(context, request, reply, request.isWrite(), rank);
  }

  private Pending add(
      RequestContext context, Request request, Reply reply, boolean endsEarly, long rank) {
    long remaining = context.remainingNanos(platform.clock().nanos());
    if (remaining <= 0) {
      reply.failed(expired());
      return Pending.ENDED;
    }
    WaitingCall call = new WaitingCall(context, request, reply, remaining, rank);
    call.attach(call.nextStage(), () -> drop(call, cancelled()));
    Duration maxWait = Duration.ofNanos(endsEarly ? WriteWait.limitNanos(remaining) : remaining);
    synchronized (this) {
      call.number = ++added;
      queue.add(call);
      size = queue.size() + late.size();
      call.timer = platform.scheduler().schedule(() -> drop(call, expired()), maxWait);
    }
    return call;
  }

  public int size() {
    return size;
  }

  /** Records a failure that is delaying the queue, to be included in timeout messages. */
  public void recordFailure(KvException failure) {
    recentFailures.add(failure);
  }

  /** Forgets the recorded failures, because their cause is gone. */
  public void clearFailures() {
    recentFailures.clear();
  }

  /**
   * Moves the first calls behind all others if they have waited for half of their time. Under
   * lasting overload, strict order would start every call too late to succeed.
   */
  synchronized void postponeLate() {
    long now = platform.clock().nanos();
    for (Iterator<WaitingCall> calls = queue.iterator(); calls.hasNext(); ) {
      WaitingCall first = calls.next();
      if (first.context.remainingNanos(now) > first.allowedNanos / 2) {
        return;
      }
      calls.remove();
      late.add(first);
    }
  }

  /** Removes and returns the oldest call, or returns null if the queue is empty. */
  public @Nullable WaitingCall poll() {
    WaitingCall first;
    synchronized (this) {
      Iterator<WaitingCall> calls = (queue.isEmpty() ? late : queue).iterator();
      if (!calls.hasNext()) {
        return null;
      }
      first = calls.next();
      calls.remove();
      size = queue.size() + late.size();
    }
    first.stopTimer();
    return first;
  }

  /** Passes the oldest call to {@code next}. Returns false if the queue is empty. */
  public boolean startFirst(Interceptor next) {
    WaitingCall first = poll();
    if (first != null) {
      first.start(next);
    }
    return first != null;
  }

  /**
   * Like {@link #startFirst}, but takes the newest call if the oldest has less than {@code
   * responseNanos} left. The oldest would fail anyway, and under lasting overload so would every
   * call that waited its turn.
   */
  public boolean startInTime(long responseNanos, Interceptor next) {
    WaitingCall newest = null;
    synchronized (this) {
      if (!queue.isEmpty()
          && queue.first().context.remainingNanos(platform.clock().nanos()) < responseNanos) {
        newest = queue.pollLast();
        size = queue.size() + late.size();
      }
    }
    if (newest == null) {
      return startFirst(next);
    }
    newest.stopTimer();
    newest.start(next);
    return true;
  }

  /** Passes the calls now queued to {@code next}, once each, even if they queue again. */
  public void startAll(Interceptor next) {
    for (int left = size; left > 0; left--) {
      startFirst(next);
    }
  }

  public void failAll(KvException failure) {
    fail(request -> true, failure);
  }

  /** Fails the queued calls whose request matches {@code filter}. */
  public void fail(Predicate<Request> filter, KvException failure) {
    List<WaitingCall> all;
    synchronized (this) {
      all = Stream.concat(late.stream(), queue.stream()).toList();
    }
    all.stream().filter(call -> filter.test(call.request)).forEach(call -> drop(call, failure));
  }

  private void drop(WaitingCall call, KvException failure) {
    boolean waited;
    synchronized (this) {
      waited = queue.remove(call) || late.remove(call);
      size = queue.size() + late.size();
    }
    if (waited) {
      call.stopTimer();
      call.reply.failed(failure);
    }
  }

  private KvException expired() {
    return recentFailures.explain(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED, "the call ran out of time while waiting for " + awaited));
  }

  private KvException cancelled() {
    return KvException.notApplied(
        ErrorCode.CANCELLED, "the call was cancelled while waiting for " + awaited);
  }

  /** A queued call. It remains the handle for cancellation after the call has started. */
  public static final class WaitingCall extends StagedCall {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private final long allowedNanos;
    private final long rank;
    private volatile Scheduler.@Nullable Cancellable timer;

    /** Its place in the order of arrival, which is set before it joins the queue. */
    private long number;

    private WaitingCall(
        RequestContext context, Request request, Reply reply, long allowedNanos, long rank) {
      this.rank = rank;
      this.allowedNanos = allowedNanos;
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    public void start(Interceptor next) {
      attach(nextStage(), next.call(context, request, reply));
    }

    /** Returns whether this call's deadline is later than that of {@code other}. */
    public boolean outlives(RequestContext other) {
      return context.deadlineNanos() - other.deadlineNanos() > 0;
    }

    public void fail(KvException failure) {
      reply.failed(failure);
    }

    private void stopTimer() {
      Scheduler.Cancellable current = timer;
      if (current != null) {
        current.cancel();
      }
    }
  }
}
