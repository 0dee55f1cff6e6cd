package dev.quoin.kv.server.dispatch;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs each request on its own virtual thread, up to a limit. */
final class ThreadPerRequestModel implements ExecutionModel {
  static final String NAME = "thread-per-request";

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final int limit;
  private final AtomicInteger accepted = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();

  ThreadPerRequestModel(int limit) {
    this.limit = limit;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean allowsBatches() {
    return false;
  }

  @Override
  public boolean execute(Runnable task) {
    if (accepted.incrementAndGet() > limit) {
      accepted.decrementAndGet();
      return false;
    }
    try {
      threads.execute(() -> run(task));
      return true;
    } catch (RejectedExecutionException e) {
      // The model is closed.
      accepted.decrementAndGet();
      return false;
    }
  }

  private void run(Runnable task) {
    running.incrementAndGet();
    try {
      task.run();
    } finally {
      running.decrementAndGet();
      accepted.decrementAndGet();
    }
  }

  @Override
  public int waiting() {
    return Math.max(0, accepted.get() - running.get());
  }

  @Override
  public boolean close(Duration timeout) {
    threads.shutdown();
    try {
      return threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
