package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.internal.Internal;
import java.time.Duration;

/** Determines which threads run requests. Thread-safe. */
@Internal
public interface ExecutionModel {
  /** Returns the model's name in the configuration. */
  String name();

  /**
   * Runs a task on the calling thread, or hands it to another thread without blocking. An accepted
   * task always runs, even if the model is closed meanwhile.
   *
   * @param task must not throw
   * @return false if the task was rejected because the queue is full or the model is closed
   */
  boolean execute(Runnable task);

  /** Like {@link #execute}, for a task that is known to block on I/O. */
  default boolean executeBlocking(Runnable task) {
    return execute(task);
  }

  /** Returns whether several requests may be batched into one task. */
  default boolean allowsBatches() {
    return true;
  }

  /** Returns the number of tasks that are waiting for a thread. */
  int waiting();

  /**
   * Rejects new tasks, and stops the threads once they have run the accepted ones. Blocks for at
   * most {@code timeout}.
   *
   * @return whether all threads have stopped
   */
  boolean close(Duration timeout);
}
