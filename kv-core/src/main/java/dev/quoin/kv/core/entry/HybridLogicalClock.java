package dev.quoin.kv.core.entry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A monotonic clock that stays close to the wall clock: 48 bits of milliseconds since 1970 and a
 * 16-bit counter. After Kulkarni, Demirbas et al., "Logical Physical Clocks", 2014. Thread-safe.
 *
 * <p>When the wall clock is less than a second behind, only the counter advances. When it is
 * further behind, because some clock was wrong, hybrid time runs on at 7/8 of the speed of
 * monotonic time. Entries and leases then still expire, a little late, until the wall clock has
 * caught up.
 *
 * <p>A forward jump would end leases early. An owner that keeps leases therefore calls {@link
 * #holdBackJumps}, and lets a jump happen with {@link #observe} once it has extended them.
 */
public final class HybridLogicalClock {
  private static final int COUNTER_BITS = 16;
  private static final long MAX_WALL_LAG = at(1_000);

  /** The largest step forward that does not count as a jump. */
  private static final long MAX_STEP = at(250);

  private static final long NOT_HOLDING = Long.MIN_VALUE;

  private final Clock clock;
  private final AtomicLong last;

  /** Hybrid time minus monotonic time at the last call of {@link #holdBackJumps}. */
  private volatile long offset = NOT_HOLDING;

  /** While the wall clock is far behind, hybrid time advances from this point. */
  @GuardedBy("this")
  private long anchor;

  @GuardedBy("this")
  private long anchorNanos;

  /** Creates a clock that never returns a hybrid time below {@code floor}. */
  public HybridLogicalClock(Clock clock, long floor) {
    this.clock = clock;
    this.last = new AtomicLong(floor);
  }

  /** Returns a hybrid time greater than every one that was returned or observed before. */
  public long next() {
    long wall = physical();
    while (true) {
      long previous = last.get();
      long next = Math.max(wall, previous + 1);
      if (last.compareAndSet(previous, next)) {
        return next;
      }
    }
  }

  /** Returns the current hybrid time, never less than one that was returned or observed before. */
  public long now() {
    if (!clock.isSettled()) {
      // The wall clock may still be corrected, and hybrid time could not go back.
      return last.get();
    }
    long wall = physical();
    // Writes at most once per millisecond, to avoid contention between readers.
    return wall > last.get() ? last.accumulateAndGet(wall, Math::max) : last.get();
  }

  private long physical() {
    long wall = at(clock.wallMillis());
    long heldOffset = offset;
    if (heldOffset != NOT_HOLDING) {
      long steady = monotonic() + heldOffset;
      wall = isJump(steady, wall) ? steady : wall;
    }
    return last.get() - wall > MAX_WALL_LAG ? timeWhileBehind() : wall;
  }

  private long monotonic() {
    return at(TimeUnit.NANOSECONDS.toMillis(clock.nanos()));
  }

  /**
   * Makes this clock ignore forward jumps of the wall clock from now on. Call it regularly.
   *
   * @return the wall clock's time if it has jumped ahead of this clock, or else 0
   */
  public long holdBackJumps() {
    if (!clock.isSettled()) {
      return 0;
    }
    long wall = at(clock.wallMillis());
    long monotonic = monotonic();
    long now = now();
    offset = at(millis(now)) - monotonic;
    return isJump(now, wall) ? wall : 0;
  }

  /** Returns whether an immediate step from one hybrid time to another counts as a forward jump. */
  public static boolean isJump(long from, long to) {
    return to - from > MAX_STEP;
  }

  private synchronized long timeWhileBehind() {
    long nanos = clock.nanos();
    long present = last.get();
    long time = anchor + at(TimeUnit.NANOSECONDS.toMillis((nanos - anchorNanos) / 8 * 7));
    if (anchor == 0 || millis(time) < millis(present)) {
      anchor = present;
      anchorNanos = nanos;
      return present;
    }
    return time;
  }

  /** Advances this clock to at least a time that was seen elsewhere. */
  public void observe(long hybridTime) {
    last.accumulateAndGet(hybridTime, Math::max);
  }

  /** Returns the greatest hybrid time returned or observed so far. */
  public long last() {
    return last.get();
  }

  /** Converts milliseconds since 1970 to the first hybrid time of that millisecond. */
  public static long at(long millis) {
    return millis << COUNTER_BITS;
  }

  /** Converts a hybrid time to milliseconds since 1970. */
  public static long millis(long hybridTime) {
    return hybridTime >> COUNTER_BITS;
  }
}
