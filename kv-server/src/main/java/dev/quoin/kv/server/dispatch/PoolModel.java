package dev.quoin.kv.server.dispatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A fixed number of threads over one bounded queue that all of them share. */
final class PoolModel implements ExecutionModel {
  static final String NAME = "pool";

  /** What tells a thread that nothing comes any more. */
  private record Stop() implements Runnable {
    @Override
    public void run() {
      // A thread ends instead of running it.
    }
  }

  private final ArrayBlockingQueue<Runnable> queue;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;
  private volatile boolean ended;

  PoolModel(String threadName, int threadCount, int queueLimit) {
    this.queue = new ArrayBlockingQueue<>(queueLimit);
    for (int i = 1; i <= threadCount; i++) {
      Thread thread = new Thread(this::work, threadName + "-" + i);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean execute(Runnable task) {
    if (closed || !queue.offer(task)) {
      return false;
    }
    if (ended) {
      runRest();
    }
    return true;
  }

  @Override
  public int waiting() {
    return queue.size();
  }

  private void work() {
    Runnable task = next();
    while (!(task instanceof Stop)) {
      task.run();
      task = next();
    }
  }

  /** Nobody interrupts these threads but a task that went wrong; the next one shall not notice. */
  private Runnable next() {
    while (true) {
      try {
        return queue.take();
      } catch (InterruptedException e) {
        Thread.interrupted();
      }
    }
  }

  @Override
  public boolean close(Duration timeout) {
    closed = true;
    long nanos = timeout.toNanos();
    long began = System.nanoTime();
    boolean all = true;
    try {
      for (int i = 0; i < threads.size() && !ended; i++) {
        all &= queue.offer(new Stop(), nanos - (System.nanoTime() - began), TimeUnit.NANOSECONDS);
      }
      for (Thread thread : threads) {
        long left = nanos - (System.nanoTime() - began);
        thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(left)));
        all &= !thread.isAlive();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      all = false;
    }
    if (all) {
      ended = true;
      runRest();
    }
    return all;
  }

  /** Runs what came in while the last thread ended. */
  private void runRest() {
    @Nullable Runnable task = queue.poll();
    while (task != null) {
      task.run();
      task = queue.poll();
    }
  }
}
