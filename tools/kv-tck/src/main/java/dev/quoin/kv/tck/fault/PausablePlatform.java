package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;

/**
 * A platform wrapper that can pause a node, like {@code kill -STOP}. While it is paused, time keeps
 * passing, but clock reads and file operations block and no scheduled task starts. Every thread of
 * a node soon does one of these, so the whole node stops, and sees a jump in time when it resumes.
 * Thread-safe.
 */
public final class PausablePlatform {
  private final Platform platform;
  private volatile boolean paused;

  /** Creates a wrapper around {@code outside} that is initially not paused. */
  public PausablePlatform(Platform outside) {
    FaultyFiles files = new FaultyFiles(outside.files());
    files.probe((operation, file) -> blockWhilePaused());
    this.platform =
        new Platform(
            new PausableClock(outside.clock()),
            new PausableScheduler(outside.scheduler()),
            outside.random(),
            files,
            outside.tracer());
  }

  /** Returns the platform to pass to the node. */
  public Platform platform() {
    return platform;
  }

  /** Blocks clock reads, file operations and new tasks until {@link #resume} is called. */
  public void pause() {
    paused = true;
  }

  /** Ends the pause and releases the blocked threads. */
  public synchronized void resume() {
    paused = false;
    notifyAll();
  }

  private void blockWhilePaused() {
    if (paused) {
      await();
    }
  }

  private synchronized void await() {
    boolean interrupted = false;
    while (paused) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private final class PausableClock implements Clock {
    private final Clock clock;

    PausableClock(Clock clock) {
      this.clock = clock;
    }

    @Override
    public long nanos() {
      blockWhilePaused();
      return clock.nanos();
    }

    @Override
    public long wallMillis() {
      blockWhilePaused();
      return clock.wallMillis();
    }
  }

  private final class PausableScheduler implements Scheduler {
    private final Scheduler scheduler;

    PausableScheduler(Scheduler scheduler) {
      this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
      scheduler.execute(() -> run(task));
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      return scheduler.schedule(() -> run(task), delay);
    }

    private void run(Runnable task) {
      blockWhilePaused();
      task.run();
    }
  }
}
