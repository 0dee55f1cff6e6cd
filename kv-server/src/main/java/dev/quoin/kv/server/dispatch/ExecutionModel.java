package dev.quoin.kv.server.dispatch;

import java.time.Duration;

/** On which threads requests are run: a choice of the configuration. Thread-safe. */
public interface ExecutionModel {
  /** Returns the name of the model, as in the configuration. */
  String name();

  /**
   * Has a task run, here and now or later on another thread. Does not block where it is not run
   * here. A task that was accepted is run, also when the model is closed meanwhile.
   *
   * @param task never throws
   * @return false if there is no room for it, or the model is closed; it is then not run
   */
  boolean execute(Runnable task);

  /** As {@link #execute}, for a task that is to wait for a device. */
  default boolean executeWaiting(Runnable task) {
    return execute(task);
  }

  /** Returns whether a task may be several requests. */
  default boolean takesRuns() {
    return true;
  }

  /** Returns how many tasks wait for a thread. */
  int waiting();

  /**
   * Takes no more tasks and ends the threads when they have run the accepted ones. Blocks for at
   * most {@code timeout}.
   *
   * @return whether all threads have ended
   */
  boolean close(Duration timeout);
}
