package dev.quoin.kv.consensus.raft.loop;

import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs the turns and syncs of a {@link RaftLoop}, on threads or in a simulation. */
public interface LoopDriver extends AutoCloseable {
  RaftLoop loop();

  /**
   * Returns an executor for tasks that may block and that a turn often starts. While the loop is
   * idle, a driver may run such a task on its own thread after the turn. {@code pool} runs all
   * others.
   */
  default Executor afterTurn(Executor pool) {
    return pool;
  }

  /**
   * Stops the loop and waits for the current turn to end. Terminate the loop's groups first.
   * Idempotent; must not be called from the loop.
   */
  @Override
  void close();

  /** A factory of running drivers. */
  @FunctionalInterface
  interface Starter {
    /**
     * Creates a loop and starts driving it. {@code factory} is given the executor for the loop's
     * syncs, and {@code name} appears in diagnostics, such as thread names.
     */
    LoopDriver start(String name, Function<Executor, RaftLoop> factory);
  }
}
