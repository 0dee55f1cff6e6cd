package dev.quoin.kv.spi.runtime;

import java.time.Duration;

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

  /** A handle for cancelling a scheduled task. */
  @FunctionalInterface
  interface Cancellable {
    /** Prevents the task from starting. Has no effect if it has started or is cancelled. */
    void cancel();
  }
}
