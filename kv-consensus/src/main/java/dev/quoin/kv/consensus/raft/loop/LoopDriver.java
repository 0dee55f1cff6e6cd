package dev.quoin.kv.consensus.raft.loop;

import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs the turns and syncs of a {@link RaftLoop}, on threads or in a simulation. */
public interface LoopDriver extends AutoCloseable {
  /** Returns the loop. */
  RaftLoop loop();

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
     * Creates a loop and starts driving it.
     *
     * @param name the loop's name in diagnostics, such as thread names
     * @param factory creates the loop, given the executor for its syncs
     */
    LoopDriver start(String name, Function<Executor, RaftLoop> factory);
  }
}
