package dev.quoin.kv.server.dispatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A fixed number of threads that share one bounded queue. */
final class PoolModel implements ExecutionModel {
  static final String NAME = "pool";

  /** A poison pill: the thread that takes it exits. */
  private record Stop() implements Runnable {
    @Override
    public void run() {}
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
      runRemaining();
    }
    return true;
  }

  @Override
  public int waiting() {
    return queue.size();
  }

  private void work() {
    while (run(next())) {
      // A local variable here would keep the last request and its response while the thread waits.
    }
  }

  /** Runs a task, and returns whether the thread should continue. */
  private static boolean run(Runnable task) {
    task.run();
    return !(task instanceof Stop);
  }

  /** Takes the next task, ignoring any interrupt that a previous task left behind. */
  private Runnable next() {
    while (true) {
      try {
        return queue.take();
      } catch (InterruptedException _) {
        // Throwing has cleared the interrupt.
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
      runRemaining();
    }
    return all;
  }

  /** Runs the tasks that were accepted while the last thread was exiting. */
  private void runRemaining() {
    for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
      task.run();
    }
  }
}
