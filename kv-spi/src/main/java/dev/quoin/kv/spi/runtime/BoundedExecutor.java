package dev.quoin.kv.spi.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs short tasks in FIFO order on a bounded number of threads of another executor. Each thread
 * drains the queue, which avoids waking a thread for every task. Thread-safe.
 */
public final class BoundedExecutor implements Executor {
  private final Executor threads;
  private final int maxThreads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger running = new AtomicInteger();

  /**
   * Creates an executor that runs its tasks on {@code threads}.
   *
   * @param maxThreads the maximum number of threads to use at once
   */
  public BoundedExecutor(Executor threads, int maxThreads) {
    this.threads = threads;
    this.maxThreads = maxThreads;
  }

  /** Queues a task, which must handle its own exceptions. If this throws, the task never runs. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    try {
      start();
    } catch (RuntimeException | Error e) {
      if (tasks.remove(task)) {
        throw e;
      }
      // A running thread has taken the task.
    }
  }

  private void start() {
    int now = running.get();
    while (now < maxThreads && !tasks.isEmpty()) {
      if (running.compareAndSet(now, now + 1)) {
        try {
          threads.execute(this::work);
        } catch (RuntimeException | Error e) {
          running.decrementAndGet();
          throw e;
        }
        return;
      }
      now = running.get();
    }
  }

  private void work() {
    try {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
        // Do not let one task's interrupt status leak into the next.
        Thread.interrupted();
      }
    } finally {
      running.decrementAndGet();
      // A task may have been queued after the last poll but before the decrement.
      start();
    }
  }
}
