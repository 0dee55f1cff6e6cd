package dev.quoin.kv.netty.server;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.Executor;

/**
 * The turns of an event loop: in each it asks which sockets have something, reads all of those, and
 * then runs its tasks. What is read in a turn came while the one before it was under way, or while
 * the loop rested. So it has waited in its socket for as long as that one took at most, less what
 * the loop has rested since: nothing was there when it began to rest. Not thread-safe: for that
 * loop only.
 */
final class Turn implements Runnable {
  private final Executor loop;
  private final Clock clock;
  private boolean inFlight;
  private long beganNanos;
  private long endedNanos;

  /** Before when nothing had come of what is read in this turn. */
  private long arrivedNanos;

  Turn(Executor loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
    this.endedNanos = clock.nanos();
    this.beganNanos = endedNanos;
  }

  /** Returns since when what is read now may have waited; what was held back, since now. */
  long arrivedNanos() {
    if (!inFlight) {
      inFlight = true;
      long lastNanos = endedNanos - beganNanos;
      beganNanos = clock.nanos();
      long restedNanos = beganNanos - endedNanos;
      arrivedNanos = beganNanos - Math.max(0, lastNanos - restedNanos);
      loop.execute(this);
    }
    return arrivedNanos;
  }

  /** Is run as a task, so when all sockets were read. */
  @Override
  public void run() {
    inFlight = false;
    endedNanos = clock.nanos();
  }
}
