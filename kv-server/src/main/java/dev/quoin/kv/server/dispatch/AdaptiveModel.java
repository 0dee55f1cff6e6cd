package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Runs requests on the threads of the transport as long as they are short there, and on a pool's
 * while they are not, and whenever they are to wait for a device. So an engine that answers from
 * memory has no hand-over, and one that reads from a disk or stalls holds up no connection for
 * long. While the processors have no time left, more threads would only take it from each other,
 * and requests stay where they are.
 */
final class AdaptiveModel implements ExecutionModel {
  static final String NAME = "adaptive";

  /** What takes longer has waited for a device, and not just for its turn on a busy processor. */
  private static final long SLOW_NANOS = Duration.ofMillis(5).toNanos();

  /** In so long a time a quarter may be waiting: a pause of the collector is no reason to go. */
  private static final long WINDOW_NANOS = Duration.ofMillis(250).toNanos();

  /** From this share of the processors' time on they are what is waited for. */
  private static final double BUSY = 0.75;

  private static final long SHORTEST_STAY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST_STAY_NANOS = Duration.ofSeconds(30).toNanos();

  private final ExecutionModel here = new EventLoopModel();
  private final ExecutionModel pool;
  private final Clock clock;
  private final DoubleSupplier load;
  private volatile boolean isAway;
  private volatile long awayUntilNanos;
  private long windowNanos;
  private long waitedNanos;
  private long stayNanos = SHORTEST_STAY_NANOS;

  /**
   * Makes the model.
   *
   * @param load tells which share of the processors' time, of 1, was used since it was asked last
   */
  AdaptiveModel(ExecutionModel pool, Clock clock, DoubleSupplier load) {
    this.pool = pool;
    this.clock = clock;
    this.load = load;
    this.windowNanos = clock.nanos();
    this.awayUntilNanos = windowNanos;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean executeWaiting(Runnable task) {
    return pool.execute(task);
  }

  @Override
  public boolean execute(Runnable task) {
    long began = clock.nanos();
    if (isAway) {
      if (began - awayUntilNanos < 0) {
        return pool.execute(task);
      }
      isAway = false;
    }
    boolean done = here.execute(task);
    long end = clock.nanos();
    if (end - began > SLOW_NANOS) {
      waited(end, end - began);
    }
    return done;
  }

  /** Goes to the pool if much of the time is spent waiting, each time for longer. */
  private synchronized void waited(long now, long nanos) {
    if (now - windowNanos > WINDOW_NANOS) {
      boolean isCalm = now - Math.max(windowNanos, awayUntilNanos) > LONGEST_STAY_NANOS;
      stayNanos = isCalm ? SHORTEST_STAY_NANOS : stayNanos;
      begin(now);
    }
    waitedNanos += nanos;
    if (waitedNanos <= WINDOW_NANOS / 4 || isAway) {
      return;
    }

    if (load.getAsDouble() >= BUSY) {
      begin(now);
    } else {
      awayUntilNanos = now + stayNanos;
      stayNanos = Math.min(2 * stayNanos, LONGEST_STAY_NANOS);
      isAway = true;
    }
  }

  private void begin(long now) {
    windowNanos = now;
    waitedNanos = 0;
    var unused = load.getAsDouble();
  }

  @Override
  public int waiting() {
    return pool.waiting();
  }

  @Override
  public boolean close(Duration timeout) {
    boolean isDoneHere = here.close(timeout);
    return pool.close(timeout) && isDoneHere;
  }
}
