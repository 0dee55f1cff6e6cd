package dev.quoin.kv.cluster.node;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides how often a node runs its periodic tasks. A busy node runs them often, to retry requests
 * and release locks, and a relaxed one, which only handles puts and deletes, less often. An idle
 * node wakes only for its heartbeats. Thread-safe.
 */
final class Pace {
  /** Longer than the delays that follow a request, such as that of an engine's sync. */
  private static final long IDLE_AFTER_NANOS = Duration.ofMillis(1_500).toNanos();

  private final Clock clock;
  private volatile Runnable wake = () -> {};
  private final AtomicBoolean isIdle = new AtomicBoolean();
  private volatile boolean wasActive;

  private volatile boolean isRelaxed;

  // Accessed only by update().
  private long activeNanos;
  private long busyNanos;

  Pace(Clock clock) {
    this.clock = clock;
    this.activeNanos = clock.nanos();
    this.busyNanos = activeNanos;
  }

  /** Sets the task that runs when the node stops being idle. It must not block. */
  void onWake(Runnable task) {
    wake = task;
  }

  /**
   * Records a request, a write to the log or a change of leader. Cheap enough for every request.
   */
  void recordActivity() {
    if (!wasActive) {
      wasActive = true;
      wakeIfIdle();
    }
  }

  private void wakeIfIdle() {
    if (isIdle.compareAndSet(true, false)) {
      wake.run();
    }
  }

  /**
   * Decides on the pace from now on. Must not be called concurrently.
   *
   * @param hasPendingWork whether the node must stay busy even without requests
   * @param isUrgent whether its requests need frequent ticks
   */
  void update(boolean hasPendingWork, boolean isUrgent) {
    long now = clock.nanos();
    // A node that wakes does not know yet what kind of work has come.
    if (hasPendingWork || isUrgent || now - activeNanos >= IDLE_AFTER_NANOS) {
      busyNanos = now;
    }
    isRelaxed = now - busyNanos >= IDLE_AFTER_NANOS;
    if (wasActive || hasPendingWork) {
      wasActive = false;
      activeNanos = now;
    }
    isIdle.set(now - activeNanos >= IDLE_AFTER_NANOS);
    if (wasActive) {
      // This activity began too early to see that the node is idle.
      wakeIfIdle();
    }
  }

  boolean isIdle() {
    return isIdle.get();
  }

  boolean isRelaxed() {
    return isRelaxed;
  }
}
