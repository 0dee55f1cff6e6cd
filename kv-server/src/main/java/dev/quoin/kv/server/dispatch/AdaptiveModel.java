package dev.quoin.kv.server.dispatch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Runs requests on the transport's threads while they are fast, and on a pool while they are slow.
 * Tasks that are known to block always run on the pool. An engine that serves from memory thus
 * avoids a thread handoff, while one that reads from disk or stalls does not block connections for
 * long. If the CPUs are saturated, requests stay on the transport's threads, because more threads
 * would not help.
 */
final class AdaptiveModel implements ExecutionModel {
  static final String NAME = "adaptive";

  /** A task that takes longer is assumed to have blocked on I/O, not just waited for a CPU. */
  private static final long SLOW_NANOS = Duration.ofMillis(5).toNanos();

  /** Tasks may block for a quarter of this window, so that a GC pause does not cause a switch. */
  private static final long WINDOW_NANOS = Duration.ofMillis(250).toNanos();

  /** The CPU load at which slow tasks are attributed to CPU contention. */
  private static final double BUSY_LOAD = 0.75;

  private static final long MIN_OFFLOAD_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_OFFLOAD_NANOS = Duration.ofSeconds(30).toNanos();

  private final ExecutionModel eventLoop = new EventLoopModel();
  private final ExecutionModel pool;
  private final Clock clock;
  private final DoubleSupplier load;
  private volatile boolean isOffloading;
  private volatile long offloadUntilNanos;

  @GuardedBy("this")
  private long windowNanos;

  @GuardedBy("this")
  private long waitedNanos;

  @GuardedBy("this")
  private long offloadNanos = MIN_OFFLOAD_NANOS;

  /** {@code load} returns the CPU load since its previous call, from 0 to 1. */
  AdaptiveModel(ExecutionModel pool, Clock clock, DoubleSupplier load) {
    this.pool = pool;
    this.clock = clock;
    this.load = load;
    this.windowNanos = clock.nanos();
    this.offloadUntilNanos = windowNanos;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean executeBlocking(Runnable task) {
    return pool.execute(task);
  }

  @Override
  public boolean execute(Runnable task) {
    long began = clock.nanos();
    if (isOffloading) {
      if (began - offloadUntilNanos < 0) {
        return pool.execute(task);
      }
      isOffloading = false;
    }
    boolean done = eventLoop.execute(task);
    long end = clock.nanos();
    if (end - began > SLOW_NANOS) {
      recordSlowTask(end, end - began);
    }
    return done;
  }

  /** Switches to the pool if tasks block too much. Each switch lasts longer than the last. */
  private synchronized void recordSlowTask(long now, long nanos) {
    if (now - windowNanos > WINDOW_NANOS) {
      boolean isCalm = now - Math.max(windowNanos, offloadUntilNanos) > MAX_OFFLOAD_NANOS;
      offloadNanos = isCalm ? MIN_OFFLOAD_NANOS : offloadNanos;
      startWindow(now);
    }
    waitedNanos += nanos;
    if (waitedNanos <= WINDOW_NANOS / 4 || isOffloading) {
      return;
    }

    if (load.getAsDouble() >= BUSY_LOAD) {
      startWindow(now);
    } else {
      offloadUntilNanos = now + offloadNanos;
      offloadNanos = Math.min(2 * offloadNanos, MAX_OFFLOAD_NANOS);
      isOffloading = true;
    }
  }

  @GuardedBy("this")
  private void startWindow(long now) {
    windowNanos = now;
    waitedNanos = 0;
    var _ = load.getAsDouble();
  }

  @Override
  public int waiting() {
    return pool.waiting();
  }

  @Override
  public boolean close(Duration timeout) {
    boolean isEventLoopClosed = eventLoop.close(timeout);
    return pool.close(timeout) && isEventLoopClosed;
  }
}
