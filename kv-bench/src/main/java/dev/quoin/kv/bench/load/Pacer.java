package dev.quoin.kv.bench.load;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.locks.LockSupport;

/**
 * Has requests made when they are due, whatever became of those before. If it falls behind it makes
 * up for it at once; one that it could not make within {@link #LATEST_NANOS} is missed, and told.
 */
public final class Pacer {
  /** How late a request may be made. */
  public static final long LATEST_NANOS = 100_000_000;

  /** Who makes the requests. */
  public interface Target {
    /** Makes one that was due then; does not block. */
    void due(long dueNanos, long nowNanos);

    /** Is told of one that is not made, as it would be far too late. */
    void missed(long dueNanos);
  }

  /** How the time until the next request passes. */
  interface Pause {
    /** Returns after about so long. */
    void nanos(long nanos);
  }

  private final Clock clock;
  private final Pause pause;
  private final long latestNanos;

  Pacer(Clock clock, Pause pause, long latestNanos) {
    this.latestNanos = latestNanos;
    this.clock = clock;
    this.pause = pause;
  }

  /** Returns one in real time. */
  public static Pacer of(Clock clock) {
    return new Pacer(clock, LockSupport::parkNanos, LATEST_NANOS);
  }

  /** Returns a real-time pacer that makes every request, however late. */
  public static Pacer neverSkipping(Clock clock) {
    return new Pacer(clock, LockSupport::parkNanos, Long.MAX_VALUE);
  }

  /** Goes through all arrivals before {@code endNanos}. Blocks until then. */
  public void run(Arrivals arrivals, long startNanos, long endNanos, Target target) {
    long due = startNanos + arrivals.next();
    while (due - endNanos < 0) {
      long now = clock.nanos();
      if (due - now > 0) {
        pause.nanos(due - now);
      } else {
        if (now - due > latestNanos) {
          target.missed(due);
        } else {
          target.due(due, now);
        }
        due = startNanos + arrivals.next();
      }
    }
  }
}
