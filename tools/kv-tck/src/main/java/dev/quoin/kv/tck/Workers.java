package dev.quoin.kv.tck;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A group of test threads. An exception in any of them fails the test in {@link #join}. */
public final class Workers {
  /** The body of a thread. */
  @FunctionalInterface
  public interface Work {
    /** Runs on the new thread. */
    void run() throws Exception;
  }

  private final List<Thread> threads = new ArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  /** Creates an empty group. */
  public Workers() {}

  /** Runs {@code work} on a new daemon thread, and returns the thread. */
  public Thread start(Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (Throwable e) {
                failures.add(e);
              }
            },
            "tck-worker-" + threads.size());
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
    return thread;
  }

  /** Waits until {@code latch} reaches zero or a thread of this group fails. */
  public void await(CountDownLatch latch) {
    try {
      while (!latch.await(10, TimeUnit.MILLISECONDS) && !hasFailed()) {
        Thread.onSpinWait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + threads, e);
    }
  }

  /**
   * Pauses briefly in a tight loop. Otherwise the loop could starve other threads for seconds on an
   * engine with one global lock.
   */
  static void pauseBriefly() {
    LockSupport.parkNanos(1_000);
  }

  /** Returns whether a thread has failed, so that the others can stop early. */
  public boolean hasFailed() {
    return !failures.isEmpty();
  }

  /** Waits for all threads, and throws {@link AssertionError} if any of them failed. */
  public void join() {
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + threads, e);
    }
    AssertionError failure = failure();
    if (failure != null) {
      throw failure;
    }
  }

  private @Nullable AssertionError failure() {
    if (failures.isEmpty()) {
      return null;
    }
    Throwable first = failures.get(0);
    AssertionError failure = new AssertionError("a worker thread failed: " + first, first);
    failures.stream().skip(1).limit(5).forEach(failure::addSuppressed);
    return failure;
  }
}
