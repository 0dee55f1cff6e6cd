package dev.quoin.kv.spi.runtime;

/**
 * Yields the CPU among the threads of one group commit, but not to a thread that keeps it. Between
 * writers, a yield takes microseconds. Beside a busy thread, it takes a time slice, which is longer
 * than a sync, whereas a parked thread gets the CPU back as soon as it is woken. Thread-safe.
 */
final class Yields {
  private static final long SLOW_NANOS = 2_000_000;

  /** One slow yield may be due to a garbage collection, so several must come close together. */
  private static final int SLOW_YIELDS = 3;

  private static final long WINDOW_NANOS = 5_000_000;
  private static final long PAUSE_NANOS = 50_000_000;

  private final Clock clock;
  private volatile long pausedUntilNanos;
  private long lastSlowNanos;
  private int slowYields;

  Yields(Clock clock) {
    this.clock = clock;
    this.pausedUntilNanos = clock.nanos();
    this.lastSlowNanos = pausedUntilNanos;
  }

  /** Yields, or returns false if that has been slow lately. */
  @SuppressWarnings("ThreadPriorityCheck") // the yield is only a scheduling hint
  boolean tryYield() {
    long began = clock.nanos();
    if (began - pausedUntilNanos < 0) {
      return false;
    }
    Thread.yield();
    long now = clock.nanos();
    if (now - began > SLOW_NANOS) {
      recordSlow(began, now);
    }
    return true;
  }

  private synchronized void recordSlow(long began, long now) {
    // The threads that waited at the same time have all met the same delay.
    if (began - lastSlowNanos < 0) {
      return;
    }
    slowYields = began - lastSlowNanos < WINDOW_NANOS ? slowYields + 1 : 1;
    lastSlowNanos = now;
    if (slowYields >= SLOW_YIELDS) {
      pausedUntilNanos = now + PAUSE_NANOS;
    }
  }
}
