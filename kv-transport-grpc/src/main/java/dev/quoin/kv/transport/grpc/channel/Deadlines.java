package dev.quoin.kv.transport.grpc.channel;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the deadlines of one connection's calls with a single timer, set to the earliest
 * deadline. Most calls have the same timeout, so the timer fires about once per timeout instead of
 * once per call. Thread-safe.
 *
 * <p>gRPC's client-side deadlines are not used. They cost a timer per call, and their timeout
 * header is so precise that it differs for every call. Those values fill the HPACK table, which
 * slows header lookups and evicts the headers that never change. This transport sends the same
 * header in whole milliseconds.
 */
public final class Deadlines {
  /** A call with a deadline. */
  public interface Timed {
    long deadlineNanos();

    boolean hasEnded();

    /** Called on the timer's thread once the deadline has passed. The call may have ended. */
    void expire();
  }

  private static final long MIN_DELAY_NANOS = 1_000_000;

  private final Clock clock;
  private final ScheduledExecutorService timers;
  private final Set<Timed> calls = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Alarm alarm;

  private record Alarm(long atNanos, Future<?> timer) {}

  public Deadlines(Clock clock, ScheduledExecutorService timers) {
    this.clock = clock;
    this.timers = timers;
  }

  public long remainingNanos(long deadlineNanos) {
    return deadlineNanos - clock.nanos();
  }

  /** Starts tracking a call, which may already have ended. */
  public void add(Timed call) {
    calls.add(call);
    if (call.hasEnded()) {
      calls.remove(call);
    } else {
      watch(call.deadlineNanos());
    }
  }

  /** Stops tracking a call, which may not have been added yet. */
  public void remove(Timed call) {
    calls.remove(call);
  }

  private void watch(long deadline) {
    Alarm set = alarm;
    if (set == null || deadline - set.atNanos < 0) {
      set(deadline);
    }
  }

  private synchronized void set(long deadline) {
    Alarm set = alarm;
    if (set != null) {
      if (deadline - set.atNanos >= 0) {
        return;
      }
      set.timer.cancel(false);
    }
    long pause = Math.max(MIN_DELAY_NANOS, deadline - clock.nanos());
    try {
      alarm = new Alarm(deadline, timers.schedule(this::sweep, pause, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException e) {
      // The transport is closing, which fails the calls anyway.
      alarm = null;
    }
  }

  private synchronized void clear() {
    Alarm set = alarm;
    if (set != null) {
      // Usually the timer that just fired, unless another was set meanwhile.
      set.timer.cancel(false);
      alarm = null;
    }
  }

  /**
   * Expires the overdue calls. The timer is cleared first, so each call is either seen here or sets
   * a new timer.
   */
  private void sweep() {
    clear();
    long now = clock.nanos();
    long soonest = Long.MAX_VALUE;
    for (Timed call : calls) {
      long remaining = call.deadlineNanos() - now;
      if (remaining <= 0) {
        call.expire();
      } else {
        soonest = Math.min(soonest, remaining);
      }
    }
    if (soonest < Long.MAX_VALUE) {
      watch(now + soonest);
    }
  }
}
