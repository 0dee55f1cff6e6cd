package dev.quoin.kv.internal.watch;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.TimeUnit;

/** The arrival of a response to a watch, and what it says about the store's time. Immutable. */
public final class WatchAnswer {
  private final Clock clock;
  private final long nanos;
  private final long wallMillis;
  private final long storeMillis;

  WatchAnswer(Clock clock, long storeMillis) {
    this.clock = clock;
    this.nanos = clock.nanos();
    this.wallMillis = storeMillis == 0 ? 0 : clock.wallMillis();
    this.storeMillis = storeMillis;
  }

  /** Returns the time since the response arrived. */
  public long ageNanos() {
    return clock.nanos() - nanos;
  }

  /** Returns the store's time when it responded, or 0 unless the watch has expiries. */
  public long storeMillis() {
    return storeMillis;
  }

  /**
   * Returns a time that the store's clock has reached by now. Only time that both local clocks have
   * counted is added, so it does not matter how the wall clock is set, or if it jumps.
   */
  public long storeMillisNow() {
    long elapsed =
        Math.min(clock.wallMillis() - wallMillis, TimeUnit.NANOSECONDS.toMillis(ageNanos()));
    return storeMillis + Math.max(0, elapsed);
  }
}
