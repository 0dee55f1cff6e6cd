package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Background work that survives any failure, including an {@link OutOfMemoryError} that the
 * application causes. A failed run is reported and repeated a second later. Thread-safe.
 *
 * <p>The work runs at least once after each {@link #request}, and never concurrently with itself.
 */
public final class BackgroundTask {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final int IDLE = 0;
  private static final int SCHEDULED = 1;
  private static final int RUNNING = 2;
  private static final int RUNNING_AND_REQUESTED = 3;

  /** One run of a task. It must be safe to repeat after a failure at any point. */
  @FunctionalInterface
  public interface Work {
    /** Does the work. */
    void run() throws IOException;
  }

  private final Scheduler scheduler;
  private final Duration delay;
  private final Work work;
  private final Consumer<Throwable> failures;
  private final Runnable runner = this::run;
  private final AtomicInteger state = new AtomicInteger(IDLE);
  private volatile Scheduler.@Nullable Cancellable timer;
  private volatile boolean closed;

  /**
   * Creates an idle task.
   *
   * @param delay the time from a request to the run, which may be zero
   * @param failures receives what the work or the scheduler throws before the task is closed
   */
  public BackgroundTask(
      Scheduler scheduler, Duration delay, Work work, Consumer<Throwable> failures) {
    this.scheduler = scheduler;
    this.delay = delay;
    this.work = work;
    this.failures = failures;
  }

  /**
   * Requests a run. Never throws, and costs one volatile read while a run is pending. If the
   * scheduler rejects both the run and its retry, the next request tries again.
   */
  public void request() {
    for (int seen = state.get(); seen == IDLE || seen == RUNNING; seen = state.get()) {
      if (state.compareAndSet(seen, seen == IDLE ? SCHEDULED : RUNNING_AND_REQUESTED)) {
        if (seen == IDLE) {
          submit(delay);
        }
        return;
      }
    }
  }

  /** Prevents further runs. Does not wait for a run in progress. */
  public void close() {
    closed = true;
    Scheduler.Cancellable pending = timer;
    if (pending != null) {
      pending.cancel();
    }
  }

  private void submit(Duration after) {
    if (!closed && !trySubmit(after) && !trySubmit(RETRY_DELAY)) {
      state.set(IDLE);
    }
  }

  private boolean trySubmit(Duration after) {
    try {
      if (after.isZero()) {
        scheduler.execute(runner);
      } else {
        timer = scheduler.schedule(runner, after);
      }
      return true;
    } catch (RuntimeException | Error e) {
      report(e);
      return false;
    }
  }

  private void run() {
    // A scheduler may queue a task and still throw, which makes its retry a duplicate.
    if (closed || !state.compareAndSet(SCHEDULED, RUNNING)) {
      return;
    }
    Duration next = delay;
    try {
      work.run();
      if (state.compareAndSet(RUNNING, IDLE)) {
        return;
      }
    } catch (IOException | RuntimeException | Error e) {
      next = RETRY_DELAY;
      report(e);
    }
    state.set(SCHEDULED);
    submit(next);
  }

  private void report(Throwable failure) {
    try {
      if (!closed) {
        failures.accept(failure);
      }
    } catch (RuntimeException | Error e) {
      // Logging needs memory, and stays broken if its classes were initialized without any.
    }
  }
}
