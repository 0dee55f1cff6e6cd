package dev.quoin.kv.server.overview;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's traffic in the last minutes, as the change of its request counters per time step. Steps
 * are numbered by wall-clock time, so that those of several nodes can be summed. Thread-safe.
 */
final class TrafficLog implements AutoCloseable {
  static final long STEP_MILLIS = 2_000;

  /** Five minutes of steps. */
  static final int MAX_STEPS = 150;

  /**
   * The traffic of one step.
   *
   * @param number the step's end, in steps since the epoch
   * @param nanos the time that {@code requests} covers, which exceeds a step if the sample was late
   */
  record Step(long number, long nanos, RequestTotals requests) {}

  private record Sample(long number, long atNanos, RequestTotals totals) {}

  private final Platform platform;
  private final Supplier<@Nullable RequestTotals> counters;

  @GuardedBy("this")
  private final Deque<Step> steps = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable Sample last;

  @GuardedBy("this")
  private @Nullable Cancellable next;

  @GuardedBy("this")
  private boolean closed;

  /** Creates an empty log. {@code counters} returns null if the node records no metrics. */
  TrafficLog(Platform platform, Supplier<@Nullable RequestTotals> counters) {
    this.platform = platform;
    this.counters = counters;
  }

  /** Samples the counters now, and then at the end of every step. */
  synchronized void sample() {
    if (closed) {
      return;
    }
    long wallMillis = platform.clock().wallMillis();
    RequestTotals totals = counters.get();
    if (totals != null) {
      add(new Sample(wallMillis / STEP_MILLIS, platform.clock().nanos(), totals));
    }
    Duration untilNext = Duration.ofMillis(STEP_MILLIS - wallMillis % STEP_MILLIS);
    next = platform.scheduler().schedule(this::sample, untilNext);
  }

  @GuardedBy("this")
  private void add(Sample now) {
    Sample before = last;
    if (before != null && now.number() == before.number()) {
      return;
    }
    last = now;
    if (before == null || now.number() < before.number()) {
      // This is the first sample, or the wall clock was set back.
      steps.clear();
      return;
    }
    long nanos = now.atNanos() - before.atNanos();
    RequestTotals requests = now.totals().since(before.totals());
    long first = Math.max(before.number(), now.number() - MAX_STEPS) + 1;
    for (long number = first; number <= now.number(); number++) {
      steps.add(new Step(number, nanos, requests));
    }
    while (steps.size() > MAX_STEPS) {
      steps.remove();
    }
  }

  /** Returns the steps, oldest first. */
  synchronized List<Step> steps() {
    return List.copyOf(steps);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel();
    }
  }
}
