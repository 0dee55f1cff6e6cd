package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.Executor;

/**
 * Estimates how long incoming data waited in its socket before the event loop read it.
 *
 * <p>In each iteration the loop polls the sockets, reads all that are ready, and then runs its
 * tasks. Data read in one iteration arrived during the previous iteration or while the loop was
 * idle. The estimated wait is the duration of the previous iteration minus the idle time since,
 * because the sockets were empty when the loop went idle. Not thread-safe: used on one event loop.
 */
final class ArrivalEstimator implements Runnable {
  private final Executor loop;
  private final Clock clock;
  private boolean inIteration;
  private long beganNanos;
  private long endedNanos;

  /** The earliest estimated arrival time of the data read in this iteration. */
  private long arrivedNanos;

  ArrivalEstimator(Executor loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
    this.endedNanos = clock.nanos();
    this.beganNanos = endedNanos;
  }

  /**
   * Returns the earliest time at which the data now being read may have arrived. Time during which
   * the connection was paused is not included.
   */
  long arrivedNanos() {
    if (!inIteration) {
      inIteration = true;
      long lastNanos = endedNanos - beganNanos;
      beganNanos = clock.nanos();
      long idleNanos = beganNanos - endedNanos;
      arrivedNanos = beganNanos - Math.max(0, lastNanos - idleNanos);
      loop.execute(this);
    }
    return arrivedNanos;
  }

  /** Marks the end of the iteration. Runs as a loop task, after all ready sockets were read. */
  @Override
  public void run() {
    inIteration = false;
    endedNanos = clock.nanos();
  }
}
