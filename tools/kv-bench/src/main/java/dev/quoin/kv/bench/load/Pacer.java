package dev.quoin.kv.bench.load;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.locks.LockSupport;

/**
 * Triggers requests at their scheduled times, regardless of earlier responses. After a delay it
 * sends overdue requests immediately, but by default skips those that are more than {@link
 * #MAX_DELAY_NANOS} late.
 */
public final class Pacer {
  /** The maximum delay with which a request is still sent. */
  public static final long MAX_DELAY_NANOS = 100_000_000;

  /** Receives the scheduled requests. */
  public interface Target {
    /** Sends the request that was scheduled for {@code dueNanos}, without blocking. */
    void due(long dueNanos, long nowNanos);

    /** Called for a request that is skipped because it is too late. */
    void missed(long dueNanos);
  }

  /** Waits between requests. Tests substitute a fake. */
  interface Pause {
    /** Blocks for approximately the given time. */
    void nanos(long nanos);
  }

  private final Clock clock;
  private final Pause pause;
  private final long maxDelayNanos;

  Pacer(Clock clock, Pause pause, long maxDelayNanos) {
    this.maxDelayNanos = maxDelayNanos;
    this.clock = clock;
    this.pause = pause;
  }

  /** Returns a real-time pacer that skips requests more than {@link #MAX_DELAY_NANOS} late. */
  public static Pacer of(Clock clock) {
    return new Pacer(clock, LockSupport::parkNanos, MAX_DELAY_NANOS);
  }

  /** Returns a real-time pacer that sends every request, however late. */
  public static Pacer neverSkipping(Clock clock) {
    return new Pacer(clock, LockSupport::parkNanos, Long.MAX_VALUE);
  }

  /** Triggers every arrival before {@code endNanos}, and blocks until the last one. */
  public void run(Arrivals arrivals, long startNanos, long endNanos, Target target) {
    long due = startNanos + arrivals.next();
    while (due - endNanos < 0) {
      long now = clock.nanos();
      if (due - now > 0) {
        pause.nanos(due - now);
      } else {
        if (now - due > maxDelayNanos) {
          target.missed(due);
        } else {
          target.due(due, now);
        }
        due = startNanos + arrivals.next();
      }
    }
  }
}
