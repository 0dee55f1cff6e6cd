package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides whether a node is idle. A busy node runs its periodic tasks often, to enforce deadlines
 * and retry requests. An idle node wakes only for its heartbeats. Thread-safe.
 */
final class Pace {
  /** Longer than the delays that follow a request, such as that of an engine's sync. */
  private static final long IDLE_AFTER_NANOS = Duration.ofMillis(1_500).toNanos();

  private final Clock clock;
  private volatile Runnable wake = () -> {};
  private final AtomicBoolean isIdle = new AtomicBoolean();
  private volatile boolean wasActive;

  /** Accessed only by {@link #update}. */
  private long activeNanos;

  Pace(Clock clock) {
    this.clock = clock;
    this.activeNanos = clock.nanos();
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

  /** Decides whether the node is idle now. Must not be called concurrently. */
  void update(boolean hasPendingWork) {
    long now = clock.nanos();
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
}
