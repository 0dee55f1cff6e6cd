package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock and scheduler for stores with real threads and sockets. The wall time moves only when the
 * test advances it. The monotonic time also runs by itself, so that timeouts work. Thread-safe.
 */
public final class SkippingTime implements Clock, Scheduler, AutoCloseable {
  private static final Platform SYSTEM = Platform.system();

  private final AtomicLong wallMillis = new AtomicLong(1_700_000_000_000L);
  private final AtomicLong skippedNanos = new AtomicLong();
  private final Set<Timer> timers = ConcurrentHashMap.newKeySet();
  private volatile long tickLimitMillis;

  public Platform platform() {
    return SYSTEM.withClock(this).withScheduler(this);
  }

  @Override
  public long nanos() {
    return SYSTEM.clock().nanos() + skippedNanos.get();
  }

  @Override
  public long wallMillis() {
    return wallMillis.getAndUpdate(now -> now < tickLimitMillis ? now + 1 : now);
  }

  /** Returns the wall time without a tick. */
  public long peekMillis() {
    return wallMillis.get();
  }

  /** Makes each reading of the wall time advance it by a millisecond, until it reaches a limit. */
  public void tickUntil(long millis) {
    tickLimitMillis = millis;
  }

  /** Advances both times. */
  public void advance(Duration time) {
    // The monotonic time goes first, or a store with leases would hold back a jump of the clock.
    skippedNanos.addAndGet(time.toNanos());
    wallMillis.addAndGet(time.toMillis());
    timers.forEach(Timer::arm);
  }

  /** Advances only the monotonic time, so that periodic tasks run sooner. */
  public void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
    timers.forEach(Timer::arm);
  }

  @Override
  public void execute(Runnable task) {
    SYSTEM.scheduler().execute(task);
  }

  @Override
  public void executeBlocking(Runnable task) {
    SYSTEM.scheduler().executeBlocking(task);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    Timer timer = new Timer(task, nanos() + delay.toNanos());
    timers.add(timer);
    timer.arm();
    return timer;
  }

  /** Cancels the remaining tasks, such as the renewals of leases that are still open. */
  @Override
  public void close() {
    timers.forEach(Timer::cancel);
  }

  private final class Timer implements Cancellable {
    private final Runnable task;
    private final long dueNanos;
    private Cancellable armed = () -> {};

    Timer(Runnable task, long dueNanos) {
      this.task = task;
      this.dueNanos = dueNanos;
    }

    synchronized void arm() {
      armed.cancel();
      if (timers.contains(this)) {
        armed =
            SYSTEM
                .scheduler()
                .schedule(this::fire, Duration.ofNanos(Math.max(0, dueNanos - nanos())));
      }
    }

    private void fire() {
      if (timers.remove(this)) {
        task.run();
      }
    }

    @Override
    public synchronized void cancel() {
      timers.remove(this);
      armed.cancel();
    }
  }
}
