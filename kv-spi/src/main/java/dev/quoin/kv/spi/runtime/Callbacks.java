package dev.quoin.kv.spi.runtime;

import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs what users have to say to an answer: the continuations of a future. On threads of a
 * scheduler, so that one that blocks holds up no event loop, no timer and no other user's.
 *
 * <p>As long as all are quick one thread runs them, in the order in which they came, and is woken
 * once for all that come together. Whenever none has begun for {@link #TIMEOUT} though some wait,
 * another thread helps. Thread-safe.
 */
public final class Callbacks implements Executor {
  private static final Duration TIMEOUT = Duration.ofMillis(10);

  /** From how many threads on it takes longer until there is one more: they may just be busy. */
  private static final int MANY = 64;

  /** A task in its place in the queue; the same may be there again. */
  private static final class Due {
    final Runnable task;

    Due(Runnable task) {
      this.task = task;
    }
  }

  private final Scheduler scheduler;
  private final ConcurrentLinkedQueue<Due> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger workers = new AtomicInteger();
  private final AtomicBoolean watched = new AtomicBoolean();
  private @Nullable Due seen;
  private int looksInVain;

  /** Makes one on the time and the threads of a platform. */
  public Callbacks(Platform platform) {
    this.scheduler = platform.scheduler();
  }

  /** Runs a task soon, on another thread; it may block, and handles its own failures. */
  @Override
  public void execute(Runnable task) {
    queue.add(new Due(task));
    if (workers.compareAndSet(0, 1)) {
      scheduler.execute(this::work);
    } else {
      watch();
    }
  }

  private void work() {
    do {
      for (Due due = queue.poll(); due != null; due = queue.poll()) {
        due.task.run();
        // Whoever was interrupted in there may have left the thread so, which is not for the next.
        Thread.interrupted();
      }
      // Whoever came after the last look may have found this one at work, and counts on it.
    } while (workers.decrementAndGet() == 0 && !queue.isEmpty() && workers.compareAndSet(0, 1));
  }

  private void watch() {
    if (watched.compareAndSet(false, true)) {
      scheduler.schedule(this::look, TIMEOUT);
    }
  }

  /** Nobody looks twice at a time. */
  private void look() {
    Due next = queue.peek();
    looksInVain = next != null && next == seen ? looksInVain + 1 : 0;
    seen = next;
    if (looksInVain > workers.get() / MANY) {
      looksInVain = 0;
      workers.incrementAndGet();
      scheduler.execute(this::work);
    }
    watched.set(false);
    if (!queue.isEmpty()) {
      watch();
    }
  }
}
