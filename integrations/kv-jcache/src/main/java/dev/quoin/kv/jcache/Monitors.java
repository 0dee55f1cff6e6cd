package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The waits of writers and events for each other. */
final class Monitors {
  /** Some conditions depend on other queues, which do not notify the monitor. */
  private static final long RECHECK_NANOS = Duration.ofMillis(20).toNanos();

  private Monitors() {}

  /**
   * Waits on a monitor that the caller holds, and returns whether a condition became true in time.
   * An interrupt stays set but does not end the wait, because the write's event is still owed.
   */
  static boolean await(Object monitor, BooleanSupplier condition, long timeoutNanos, Clock clock) {
    long start = clock.nanos();
    boolean isInterrupted = false;
    try {
      while (!condition.getAsBoolean()) {
        long left = timeoutNanos - (clock.nanos() - start);
        if (left <= 0) {
          return false;
        }
        try {
          TimeUnit.NANOSECONDS.timedWait(monitor, Math.min(left, RECHECK_NANOS));
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
      return true;
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
