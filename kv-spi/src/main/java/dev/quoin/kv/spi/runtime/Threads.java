package dev.quoin.kv.spi.runtime;

/**
 * Starts dedicated threads for loops that run as long as a node does, such as an event loop or a
 * sync loop. Use a {@link Scheduler} for all other work. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface Threads {
  /**
   * Runs {@code body} on a new daemon thread. The body must handle its own exceptions and decide
   * when to return.
   *
   * @param name the thread name, as shown in thread dumps
   */
  void start(String name, Runnable body);

  /** Returns the implementation that starts real threads. */
  static Threads system() {
    return SystemThreads.INSTANCE;
  }
}
