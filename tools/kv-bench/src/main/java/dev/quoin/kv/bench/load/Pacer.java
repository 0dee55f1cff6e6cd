package dev.quoin.kv.bench.load;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.locks.LockSupport;

/**
 * Triggers requests at their scheduled times, regardless of earlier responses. After a delay it
 * sends overdue requests immediately.
 */
public final class Pacer {
  /** Receives the scheduled requests. */
  public interface Target {
    /** Sends the request that was scheduled for {@code dueNanos}, without blocking. */
    void due(long dueNanos);
  }

  /** Waits between requests. Tests substitute a fake. */
  interface Pause {
    /** Blocks for approximately the given time. */
    void nanos(long nanos);
  }

  private final Clock clock;
  private final Pause pause;

  Pacer(Clock clock, Pause pause) {
    this.clock = clock;
    this.pause = pause;
  }

  /** Returns a real-time pacer. */
  public static Pacer of(Clock clock) {
    return new Pacer(clock, LockSupport::parkNanos);
  }

  /** Triggers every arrival before {@code endNanos}, and blocks until the last one. */
  public void run(Arrivals arrivals, long startNanos, long endNanos, Target target) {
    long due = startNanos + arrivals.next();
    while (due - endNanos < 0) {
      long now = clock.nanos();
      if (due - now > 0) {
        pause.nanos(due - now);
      } else {
        target.due(due);
        due = startNanos + arrivals.next();
      }
    }
  }
}
