package dev.quoin.kv.spi.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Runs background tasks. Implementations must be thread-safe. Tasks must handle their own
 * exceptions. Split long work into steps that each schedule the next, so that a single-threaded
 * scheduler, such as a simulated one, can interleave other tasks.
 */
public interface Scheduler {
  /** Runs {@code task} as soon as possible, but never inline on the calling thread. */
  void execute(Runnable task);

  /** Runs {@code task} once after {@code delay}, unless it is cancelled before it starts. */
  Cancellable schedule(Runnable task, Duration delay);

  /**
   * Like {@link #execute}, for a task that calls {@link #await}. A single-threaded scheduler gives
   * such a task a thread of its own.
   */
  default void executeBlocking(Runnable task) {
    execute(task);
  }

  /** Blocks the calling thread until {@code future} has completed, normally or not. */
  default void await(CompletableFuture<?> future) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    var _ = future.whenComplete((result, failure) -> done.countDown());
    done.await();
  }

  /** A handle for cancelling a scheduled task. */
  @FunctionalInterface
  interface Cancellable {
    /** Prevents the task from starting. Has no effect if it has started or is cancelled. */
    void cancel();
  }
}
