package dev.quoin.kv.cluster.hosting;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs a task repeatedly, never concurrently, until the task throws or is closed. */
public final class PeriodicTask implements AutoCloseable {
  private final Scheduler scheduler;
  private final Supplier<Duration> task;
  private final Consumer<Throwable> failed;

  @GuardedBy("this")
  private boolean closed;

  /** The number of runs so far. A scheduled run is obsolete if another one came first. */
  @GuardedBy("this")
  private long runs;

  private PeriodicTask(Scheduler scheduler, Supplier<Duration> task, Consumer<Throwable> failed) {
    this.scheduler = scheduler;
    this.task = task;
    this.failed = failed;
  }

  /**
   * Starts a task, which returns the delay until its next run. If the task throws, {@code failed}
   * receives the exception and the task does not run again.
   */
  public static PeriodicTask start(
      Scheduler scheduler, Supplier<Duration> task, Consumer<Throwable> failed) {
    PeriodicTask periodic = new PeriodicTask(scheduler, task, failed);
    scheduler.execute(periodic::run);
    return periodic;
  }

  /** Runs the task after a delay, and continues its schedule from that run. Does not block. */
  public void runWithin(Duration delay) {
    scheduler.schedule(this::run, delay);
  }

  private synchronized void runIfNext(long run) {
    if (run == runs) {
      run();
    }
  }

  private synchronized void run() {
    if (closed) {
      return;
    }
    try {
      long next = ++runs;
      scheduler.schedule(() -> runIfNext(next), task.get());
    } catch (RuntimeException | Error e) {
      closed = true;
      failed.accept(e);
    }
  }

  /** Stops the task and waits for a run in progress. The task itself must not call this. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
