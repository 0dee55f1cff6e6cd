package dev.quoin.kv.client.session;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates strictly increasing hybrid timestamps for a client's writes to eventual pools.
 * Thread-safe.
 *
 * <p>The time is extrapolated from the last shard map with the monotonic clock, so the client's
 * wall clock does not matter.
 */
public final class WriteClock {
  /** A stamp that eventual pools reject as too old, and that Raft pools ignore. */
  public static final long EXPIRED = 1;

  /** Hybrid time counts milliseconds in all but its low 16 bits. */
  private static final double TICKS_PER_NANO = (1 << 16) / 1e6;

  private record Reading(long time, long atNanos) {}

  private final Clock clock;
  private final AtomicLong last = new AtomicLong();
  private volatile Reading reading;

  public WriteClock(Clock clock) {
    this.clock = clock;
    this.reading = new Reading(0, clock.nanos());
  }

  /** Sets the clock to a time that a node has just reported. */
  public void set(long time) {
    reading = new Reading(time, clock.nanos());
  }

  /** Makes later stamps greater than {@code time}. */
  public void observe(long time) {
    last.accumulateAndGet(time, Math::max);
  }

  /** Forgets earlier stamps, after a node has rejected one as implausible. */
  public void reset() {
    last.set(0);
  }

  public long next() {
    Reading base = reading;
    long now = base.time() + (long) ((clock.nanos() - base.atNanos()) * TICKS_PER_NANO);
    return last.accumulateAndGet(now, (previous, time) -> Math.max(previous + 1, time));
  }
}
