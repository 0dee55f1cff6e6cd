package dev.quoin.kv.server.dispatch;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A fixed number of threads with one queue each. Idle threads steal from the others' queues. */
final class WorkStealingModel implements ExecutionModel {
  static final String NAME = "work-stealing";

  private final ForkJoinPool pool;
  private final int queueLimit;
  private final AtomicInteger waiting = new AtomicInteger();

  WorkStealingModel(int threads, int queueLimit) {
    this.queueLimit = queueLimit;
    // FIFO mode, because requests are independent tasks.
    this.pool =
        new ForkJoinPool(threads, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean execute(Runnable task) {
    if (waiting.incrementAndGet() > queueLimit) {
      waiting.decrementAndGet();
      return false;
    }
    try {
      pool.execute(() -> {
        waiting.decrementAndGet();
        task.run();
      });
      return true;
    } catch (RejectedExecutionException e) {
      // The model is closed.
      waiting.decrementAndGet();
      return false;
    }
  }

  @Override
  public int waiting() {
    return waiting.get();
  }

  @Override
  public boolean close(Duration timeout) {
    pool.shutdown();
    try {
      return pool.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
