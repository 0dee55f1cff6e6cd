package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A task that is run again and again on the scheduler, never twice at once, until it is closed or
 * fails.
 */
public final class PeriodicTask implements AutoCloseable {
  private final Scheduler scheduler;
  private final Supplier<Duration> task;
  private final Consumer<Throwable> failed;
  private boolean closed;

  private PeriodicTask(Scheduler scheduler, Supplier<Duration> task, Consumer<Throwable> failed) {
    this.scheduler = scheduler;
    this.task = task;
    this.failed = failed;
  }

  /**
   * Begins to run a task.
   *
   * @param task returns how long to wait before it is run again
   * @param failed is told if it throws; it is not run again then
   */
  public static PeriodicTask start(
      Scheduler scheduler, Supplier<Duration> task, Consumer<Throwable> failed) {
    PeriodicTask repeated = new PeriodicTask(scheduler, task, failed);
    scheduler.execute(repeated::run);
    return repeated;
  }

  private synchronized void run() {
    if (closed) {
      return;
    }
    try {
      scheduler.schedule(this::run, task.get());
    } catch (RuntimeException | Error e) {
      closed = true;
      failed.accept(e);
    }
  }

  /** Returns when the task is not run and never will be. Not to be called by the task. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
