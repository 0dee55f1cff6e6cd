package dev.quoin.kv.spi.runtime;

/** Starts daemon platform threads. */
final class SystemThreads implements Threads {
  static final Threads INSTANCE = new SystemThreads();

  private SystemThreads() {}

  @Override
  public void start(String name, Runnable body) {
    daemon(name, body).start();
  }

  /**
   * Creates a daemon thread for shared use. It inherits neither the thread-locals nor the context
   * class loader of the thread that happens to create it.
   */
  static Thread daemon(String name, Runnable body) {
    Thread thread = new Thread(null, body, name, 0, false);
    thread.setDaemon(true);
    thread.setContextClassLoader(SystemThreads.class.getClassLoader());
    return thread;
  }
}
