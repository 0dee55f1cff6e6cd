package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.spi.runtime.BoundedExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * The threads on which the replicas of a node read. One request often reads all shards, and should
 * not wake a thread for each. No replica may use all threads, because its engine may hang.
 * Thread-safe.
 */
public final class ReadThreads {
  private static final int PER_REPLICA = Math.max(2, Runtime.getRuntime().availableProcessors());

  private final Executor pool;

  public ReadThreads(Executor threads) {
    this.pool = new BoundedExecutor(threads, PER_REPLICA + 1);
  }

  /** Returns the executor for one replica. Its tasks must handle their own exceptions. */
  public Executor newShare() {
    return new Share();
  }

  /** Returns each thread to the pool after one task, so that busy replicas take turns. */
  private final class Share implements Executor {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Semaphore permits = new Semaphore(PER_REPLICA);

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      start();
    }

    private void start() {
      if (!tasks.isEmpty() && permits.tryAcquire()) {
        try {
          pool.execute(this::runOne);
        } catch (RuntimeException | Error e) {
          permits.release();
          throw e;
        }
      }
    }

    private void runOne() {
      try {
        Runnable task = tasks.poll();
        if (task != null) {
          task.run();
        }
      } finally {
        permits.release();
        start();
      }
    }
  }
}
