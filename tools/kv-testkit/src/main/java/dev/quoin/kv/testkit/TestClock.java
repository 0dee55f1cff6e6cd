package dev.quoin.kv.testkit;

import dev.quoin.kv.internal.concurrent.InsertionOrderedSet;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A clock that runs in real time, and that a test can advance instead of waiting. Thread-safe.
 *
 * <pre>{@code
 * TestClock clock = new TestClock();
 * RecordStore shop = RecordStore.of(kv, "shop").withPlatform(clock.platform());
 * shop.queue("reminders", Codec.utf8()).add("ann", Duration.ofHours(24));
 * clock.advance(Duration.ofHours(24));   // The job is due.
 * }</pre>
 */
public final class TestClock {
  private final Platform system = Platform.system();
  private final long startNanos = system.clock().nanos();
  private final Instant start;
  private final AtomicLong advancedNanos = new AtomicLong();
  private final Set<Timer> timers = new InsertionOrderedSet<>();
  private final Platform platform = system.withClock(new Time()).withScheduler(new Timers());

  /** Creates a clock that starts at the current time. */
  public TestClock() {
    this(Instant.ofEpochMilli(Platform.system().clock().wallMillis()));
  }

  /** Creates a clock that starts at the given time. */
  public TestClock(Instant start) {
    this.start = start;
  }

  /** Returns the system's platform with this clock, and with timers that follow it. */
  public Platform platform() {
    return platform;
  }

  /** Returns the time on this clock. */
  public Instant now() {
    return start.plusNanos(elapsedNanos());
  }

  /**
   * Moves the clock ahead, and starts the timers that are due. It does not wait for their work.
   *
   * @throws IllegalArgumentException if the time is negative
   */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time: " + time + " (expected: >= 0)");
    }
    advancedNanos.addAndGet(time.toNanos());
    timers.forEach(Timer::arm);
  }

  private long elapsedNanos() {
    return system.clock().nanos() - startNanos + advancedNanos.get();
  }

  private final class Time implements Clock {
    @Override
    public long nanos() {
      return elapsedNanos();
    }

    @Override
    public long wallMillis() {
      return now().toEpochMilli();
    }
  }

  private final class Timers implements Scheduler {
    @Override
    public void execute(Runnable task) {
      system.scheduler().execute(task);
    }

    @Override
    public void executeBlocking(Runnable task) {
      system.scheduler().executeBlocking(task);
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      Timer timer = new Timer(task, delay.plusNanos(elapsedNanos()));
      timers.add(timer);
      timer.arm();
      return timer;
    }
  }

  /** A task that runs once, if it is still in {@link #timers} when its time has come. */
  private final class Timer implements Scheduler.Cancellable {
    private final Runnable task;
    private final Duration due;
    private Scheduler.@Nullable Cancellable real;

    Timer(Runnable task, Duration due) {
      this.task = task;
      this.due = due;
    }

    /** Waits in real time for what remains on the clock. */
    synchronized void arm() {
      disarm();
      if (timers.contains(this)) {
        Duration left = due.minusNanos(elapsedNanos());
        real = system.scheduler().schedule(this::fire, left.isNegative() ? Duration.ZERO : left);
      }
    }

    private void fire() {
      if (timers.remove(this)) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      timers.remove(this);
      disarm();
    }

    private synchronized void disarm() {
      if (real != null) {
        real.cancel();
      }
    }
  }
}
