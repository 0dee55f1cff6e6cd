package dev.quoin.kv.spi.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serializes and coalesces the executions of a task. The task runs at least once after each call to
 * {@link #run}, but never concurrently or reentrantly, and one execution may serve several calls.
 * Each execution happens-before the next. Thread-safe.
 */
public final class SerialTask {
  private final @Nullable Executor executor;
  private final Runnable task;
  private final AtomicInteger pendingRequests = new AtomicInteger();

  /** Creates a task that runs on the calling thread, or on the thread already running it. */
  public SerialTask(Runnable task) {
    this.executor = null;
    this.task = task;
  }

  /** Creates a task that runs on {@code executor}, as a separate submission for each execution. */
  public SerialTask(Executor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  /** Requests another execution of the task, which must handle its own exceptions. */
  public void run() {
    if (pendingRequests.getAndIncrement() == 0) {
      if (executor == null) {
        while (runOnce()) {}
      } else {
        submit(executor);
      }
    }
  }

  private void submit(Executor threads) {
    try {
      threads.execute(() -> runOn(threads));
    } catch (RuntimeException | Error e) {
      pendingRequests.set(0); // the next request submits again
      throw e;
    }
  }

  private void runOn(Executor threads) {
    int served = pendingRequests.get();
    try {
      task.run();
    } finally {
      if (pendingRequests.addAndGet(-served) > 0) {
        submit(threads);
      }
    }
  }

  /** Runs the task, and returns whether another execution was requested in the meantime. */
  private boolean runOnce() {
    int served = pendingRequests.get();
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      pendingRequests.set(0); // the next request runs the task again
      throw e;
    }
    return pendingRequests.addAndGet(-served) > 0;
  }
}
