package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a loop with two threads that take turns. One runs the loop and sleeps while it is idle.
 * When a turn requests a sync, the same thread performs the sync, and the other thread takes over
 * the loop if work arrives meanwhile. Under light load, a write thus becomes durable without a
 * thread handoff.
 */
public final class LoopThreads implements LoopDriver {
  /** How often the standby thread checks for due timers while syncs are occurring. */
  private static final long POLL_NANOS = 20_000_000;

  private final RaftLoop loop;
  private final Worker first = new Worker();
  private final Worker second = new Worker();
  private final CountDownLatch running = new CountDownLatch(2);

  /** The worker that currently has exclusive use of the loop, or null. */
  private final AtomicReference<@Nullable Worker> driver = new AtomicReference<>();

  /** The sync that the last turn requested. Accessed only by the current driver. */
  private @Nullable Runnable sync;

  /** The number of syncs started. */
  private final AtomicInteger syncs = new AtomicInteger();

  private volatile boolean closed;

  private LoopThreads(Function<Executor, RaftLoop> factory) {
    this.loop = factory.apply(task -> sync = task);
  }

  /**
   * Implements {@link Starter} with two threads, whose names are {@code name} followed by {@code
   * -loop-1} and {@code -loop-2}.
   */
  public static LoopThreads start(
      Threads threads, String name, Function<Executor, RaftLoop> factory) {
    LoopThreads driver = new LoopThreads(factory);
    driver.loop.onWork(driver::wake);
    threads.start(name + "-loop-1", () -> driver.run(driver.first, driver.second));
    threads.start(name + "-loop-2", () -> driver.run(driver.second, driver.first));
    return driver;
  }

  @Override
  public RaftLoop loop() {
    return loop;
  }

  private void run(Worker self, Worker standby) {
    self.thread = Thread.currentThread();
    boolean needed = true;
    while (!closed) {
      if (needed && driver.compareAndSet(null, self)) {
        Runnable due = runTurns(self);
        driver.set(null);
        if (due != null) {
          syncs.incrementAndGet();
          if (standby.parkedIndefinitely || loop.hasExternalTasks()) {
            standby.wake();
          }
          due.run();
        }
      } else {
        needed = standBy(self);
      }
    }
    running.countDown();
  }

  /** Runs turns until one requests a sync, and returns that sync. Returns null once closed. */
  private @Nullable Runnable runTurns(Worker self) {
    while (!closed) {
      boolean worked = loop.runTurn();
      Runnable due = sync;
      if (due != null) {
        sync = null;
        return due;
      }
      if (!worked) {
        self.sleepFor(() -> closed ? 0 : loop.nanosUntilWork());
      }
    }
    return null;
  }

  /**
   * Sleeps while the other thread runs the loop, or briefly while it syncs. Returns whether the
   * loop has no driver.
   */
  private boolean standBy(Worker self) {
    int seen = self.syncsSeen;
    self.sleepFor(
        () -> {
          if (closed || (driver.get() == null && loop.hasExternalTasks())) {
            return 0;
          }
          self.parkedIndefinitely = true;
          if (syncs.get() == seen) {
            return Long.MAX_VALUE;
          }
          self.parkedIndefinitely = false;
          return POLL_NANOS;
        });
    self.parkedIndefinitely = false;
    self.syncsSeen = syncs.get();
    return driver.get() == null;
  }

  /** Wakes a thread to run the loop. May be called from any thread. */
  private void wake() {
    Worker now = driver.get();
    if (now != null) {
      now.wake();
    } else {
      // A worker that calls this after its sync returns to the loop itself and needs no wakeup.
      Thread caller = Thread.currentThread();
      if (caller != first.thread && caller != second.thread) {
        first.wake();
        second.wake();
      }
    }
  }

  /**
   * Stops both threads and waits uninterruptibly for them, including any sync in progress.
   * Preserves the interrupt status. Idempotent; must not be called from the loop.
   */
  @Override
  public void close() {
    closed = true;
    first.wake();
    second.wake();
    boolean interrupted = false;
    while (true) {
      try {
        running.await();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The sleep state of one of the two threads. */
  private static final class Worker {
    private volatile @Nullable Thread thread;
    private volatile boolean sleeping;

    /** Whether the thread sleeps without a timeout, and so must be woken when a sync starts. */
    private volatile boolean parkedIndefinitely;

    /** The sync count when this thread last woke. Confined to this thread. */
    private int syncsSeen;

    /** Sets {@link #sleeping} before computing the timeout, so that no wakeup is lost. */
    void sleepFor(LongSupplier timeoutNanos) {
      sleeping = true;
      long nanos = timeoutNanos.getAsLong();
      if (nanos > 0) {
        LockSupport.parkNanos(this, nanos);
      }
      sleeping = false;
    }

    void wake() {
      if (sleeping) {
        LockSupport.unpark(thread);
      }
    }
  }
}
