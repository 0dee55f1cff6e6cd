package dev.quoin.kv.records;

/**
 * The workers that {@link WorkQueue#start} or {@link RecurringTask#start} has started. They outlast
 * failures of jobs and outages of the store. Their own threads are daemon threads. Close them
 * before the store. Thread-safe.
 */
public final class Workers implements AutoCloseable {
  private final WorkerLoop loop;

  private Workers(WorkerLoop loop) {
    this.loop = loop;
  }

  static Workers start(WorkerLoop loop) {
    loop.startThread();
    return new Workers(loop);
  }

  /**
   * Stops claiming jobs, and waits for the running handlers up to the {@linkplain
   * WorkerOptions#closeTimeout close timeout}. It then interrupts them, and returns their jobs to
   * the queue without counting the attempt. If the store is unreachable, the jobs return when their
   * claims end.
   *
   * <p>If the caller is one of the handlers, or is interrupted, closing continues in the
   * background.
   */
  @Override
  public void close() {
    loop.close();
  }
}
