package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.RecentFailures;
import dev.quoin.kv.client.call.Relay;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Calls that wait for their turn, in the order in which they came; each until its deadline, at
 * which it fails, NOT_APPLIED, as it was never sent. Whoever takes a call off the queue decides
 * what becomes of it, and nobody else does.
 */
final class WaitingCalls {
  private final Platform platform;
  private final String what;
  private final Set<WaitingCall> queue = new LinkedHashSet<>();
  private final RecentFailures setbacks = new RecentFailures();

  /** The size of the queue, for those who look at every call and seldom find one waiting. */
  private volatile int size;

  /**
   * Makes an empty queue.
   *
   * @param what what they wait for, for messages
   */
  WaitingCalls(Platform platform, String what) {
    this.platform = platform;
    this.what = what;
  }

  Pending add(RequestContext context, Request request, Reply reply) {
    long remaining = context.remainingNanos(platform.clock().nanos());
    if (remaining <= 0) {
      reply.failed(expired());
      return Pending.ENDED;
    }
    WaitingCall call = new WaitingCall(context, request, reply);
    call.follow(call.begin(), () -> drop(call, cancelled()));
    synchronized (this) {
      queue.add(call);
      size = queue.size();
      call.timer =
          platform.scheduler().schedule(() -> drop(call, expired()), Duration.ofNanos(remaining));
    }
    return call;
  }

  int size() {
    return size;
  }

  /** Takes note of what keeps calls waiting, for those whose time is up meanwhile. */
  void met(KvException failure) {
    setbacks.met(failure);
  }

  /** Takes note that nothing stands in the way any more. */
  void goesOn() {
    setbacks.clear();
  }

  /** Takes the call that has waited longest, or null if none waits. */
  @Nullable WaitingCall poll() {
    WaitingCall first;
    synchronized (this) {
      Iterator<WaitingCall> calls = queue.iterator();
      if (!calls.hasNext()) {
        return null;
      }
      first = calls.next();
      calls.remove();
      size = queue.size();
    }
    first.stopTimer();
    return first;
  }

  /** Fails all that wait now. */
  void failAll(KvException failure) {
    fail(request -> true, failure);
  }

  /** Fails some of those that wait now. */
  void fail(Predicate<Request> which, KvException failure) {
    List<WaitingCall> all;
    synchronized (this) {
      all = List.copyOf(queue);
    }
    all.stream().filter(call -> which.test(call.request)).forEach(call -> drop(call, failure));
  }

  private void drop(WaitingCall call, KvException failure) {
    boolean waited;
    synchronized (this) {
      waited = queue.remove(call);
      size = queue.size();
    }
    if (waited) {
      call.stopTimer();
      call.reply.failed(failure);
    }
  }

  private KvException expired() {
    return setbacks.explain(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED, "the call's time was up while it waited for " + what));
  }

  private KvException cancelled() {
    return KvException.notApplied(
        ErrorCode.CANCELLED, "the call was given up while it waited for " + what);
  }

  /** A call that waits, and then what it becomes. */
  static final class WaitingCall extends Relay {
    private final RequestContext context;
    private final Request request;
    private final Reply reply;
    private volatile Scheduler.@Nullable Cancellable timer;

    private WaitingCall(RequestContext context, Request request, Reply reply) {
      this.context = context;
      this.request = request;
      this.reply = reply;
    }

    /** Sends it on its way. */
    public void start(Interceptor step) {
      follow(begin(), step.call(context, request, reply));
    }

    /** Returns whether it has time beyond that of another. */
    public boolean outlives(RequestContext other) {
      return context.deadlineNanos() - other.deadlineNanos() > 0;
    }

    public void fail(KvException failure) {
      reply.failed(failure);
    }

    private void stopTimer() {
      Scheduler.Cancellable present = timer;
      if (present != null) {
        present.cancel();
      }
    }
  }
}
