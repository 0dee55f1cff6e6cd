package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.runtime.Clock;
import io.grpc.Metadata;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one connection that have a deadline before them, and one timer for all of them, set
 * to the earliest deadline there was when it was set. As calls are usually made with one and the
 * same patience, it goes off once per patience and not once per call. Thread-safe.
 *
 * <p>The deadlines of gRPC itself are not used. They cost a timer for each call, and a header that
 * says the remaining time so exactly that it is another one each time: those fill the table in
 * which HPACK remembers headers, so that looking up any header goes through them, and the ones that
 * never change are pushed out. The header sent here is the same, said in whole milliseconds.
 */
final class Deadlines {
  /** gRPC's own header, of which it takes away nothing when it was not told a deadline. */
  static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  private static final long SHORTEST_NANOS = 1_000_000;

  /** The protocol has room for eight digits. */
  private static final long MAX = 99_999_999;

  private final Clock clock;
  private final ScheduledExecutorService timers;
  private final Set<GrpcCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Alarm alarm;

  private record Alarm(long atNanos, Future<?> timer) {}

  Deadlines(Clock clock, ScheduledExecutorService timers) {
    this.clock = clock;
    this.timers = timers;
  }

  long remainingNanos(long deadlineNanos) {
    return deadlineNanos - clock.nanos();
  }

  /**
   * Returns the headers of a call. The time in them is rounded up: nobody is to give up earlier.
   */
  static Metadata headers(long remainingNanos) {
    Metadata headers = new Metadata();
    put(headers, remainingNanos);
    return headers;
  }

  static void put(Metadata headers, long remainingNanos) {
    headers.put(TIMEOUT, text(remainingNanos));
  }

  private static String text(long remainingNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(remainingNanos - 1) + 1;
    return millis <= MAX
        ? millis + "m"
        : Math.min(MAX, TimeUnit.MILLISECONDS.toSeconds(millis)) + "S";
  }

  /** Is told of a call that was begun; it may have ended already. */
  void add(GrpcCall<?, ?> call) {
    calls.add(call);
    if (call.hasEnded()) {
      calls.remove(call);
    } else {
      watch(call.deadlineNanos());
    }
  }

  /** Is told that a call has ended; it may not have been added yet. */
  void remove(GrpcCall<?, ?> call) {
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
    long pause = Math.max(SHORTEST_NANOS, deadline - clock.nanos());
    try {
      alarm = new Alarm(deadline, timers.schedule(this::sweep, pause, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException e) {
      // The transport was closed in this very moment, which ends the calls.
      alarm = null;
    }
  }

  private synchronized void clear() {
    Alarm set = alarm;
    if (set != null) {
      // This one, unless another was set while it went off.
      set.timer.cancel(false);
      alarm = null;
    }
  }

  /** A call that is added from now on finds no timer, and sets one; all others are seen here. */
  private void sweep() {
    clear();
    long now = clock.nanos();
    long soonest = Long.MAX_VALUE;
    for (GrpcCall<?, ?> call : calls) {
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
