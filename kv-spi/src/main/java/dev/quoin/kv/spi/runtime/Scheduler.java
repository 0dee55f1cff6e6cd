package dev.quoin.kv.spi.runtime;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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

  /**
   * Like {@link #await}, but for a limited time. By default that is real time, and a simulated
   * scheduler uses its own.
   *
   * @return whether {@code future} has completed
   */
  default boolean awaitNanos(CompletableFuture<?> future, long nanos) throws InterruptedException {
    try {
      var _ = future.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException completed) {
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  /** A handle for cancelling a scheduled task. */
  @FunctionalInterface
  interface Cancellable {
    /** Prevents the task from starting. Has no effect if it has started or is cancelled. */
    void cancel();
  }
}
