package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock that the test controls. A test that also needs scheduled tasks uses {@code VirtualTime}.
 * Thread-safe.
 */
public final class FakeClock implements Clock {
  private final Clock base;
  private final AtomicLong elapsedNanos = new AtomicLong();
  private final AtomicLong wallShiftMillis = new AtomicLong();
  private volatile long stepNanos;

  /** Creates a stopped clock, which reads 1,000 ns and a wall time of 1,000,000 ms. */
  public FakeClock() {
    this(
        new Clock() {
          @Override
          public long nanos() {
            return 1_000;
          }

          @Override
          public long wallMillis() {
            return 1_000_000;
          }
        });
  }

  /** Creates a clock that runs with {@code base}, and that the test can move relative to it. */
  public FakeClock(Clock base) {
    this.base = base;
  }

  @Override
  public long nanos() {
    return base.nanos() + elapsedNanos.addAndGet(stepNanos);
  }

  @Override
  public long wallMillis() {
    return base.wallMillis() + elapsedNanos.get() / 1_000_000 + wallShiftMillis.get();
  }

  /** Advances both the monotonic time and the wall time. */
  public void advance(Duration time) {
    elapsedNanos.addAndGet(time.toNanos());
  }

  /** Makes every later call of {@link #nanos} advance the clock by {@code step} first. */
  public void advanceOnEachRead(Duration step) {
    stepNanos = step.toNanos();
  }

  /** Moves only the wall time, as a time correction does. The shift may be negative. */
  public void shiftWallTime(Duration shift) {
    wallShiftMillis.addAndGet(shift.toMillis());
  }

  /** Sets only the wall time, in milliseconds since the Unix epoch. */
  public void setWallMillis(long millis) {
    wallShiftMillis.addAndGet(millis - wallMillis());
  }
}
