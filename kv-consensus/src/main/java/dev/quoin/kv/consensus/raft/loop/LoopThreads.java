package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Two threads that relieve each other at a loop. One runs its turns, and sleeps when there is
 * nothing to do. When a turn ends with a sync, the same thread does that too, and the other one
 * runs the loop if anything comes up meanwhile: where little is under way, a write becomes durable
 * without a thread being woken for it. Closing ends both.
 */
public final class LoopThreads implements LoopDriver {
  /** How late a timer may be during a sync; it is looked for only while there are syncs. */
  private static final long WATCH_NANOS = 20_000_000;

  private final RaftLoop loop;
  private final Lane one = new Lane();
  private final Lane other = new Lane();
  private final CountDownLatch running = new CountDownLatch(2);

  /** Who runs the loop's turns, and has it for himself. */
  private final AtomicReference<@Nullable Lane> driver = new AtomicReference<>();

  /** What the last turn wants synced; of the driver. */
  private @Nullable Runnable sync;

  /** How many syncs have begun. */
  private final AtomicInteger syncs = new AtomicInteger();

  private volatile boolean closed;

  private LoopThreads(Function<Executor, RaftLoop> maker) {
    this.loop = maker.apply(task -> sync = task);
  }

  /**
   * Makes a loop and begins to drive it.
   *
   * @param name what the threads are called, with {@code -loop-1} and {@code -loop-2} behind it
   * @param maker makes the loop, on the lane for its syncs
   */
  public static LoopThreads start(
      Threads threads, String name, Function<Executor, RaftLoop> maker) {
    LoopThreads driver = new LoopThreads(maker);
    driver.loop.onWork(driver::wake);
    threads.start(name + "-loop-1", () -> driver.run(driver.one, driver.other));
    threads.start(name + "-loop-2", () -> driver.run(driver.other, driver.one));
    return driver;
  }

  @Override
  public RaftLoop loop() {
    return loop;
  }

  private void run(Lane mine, Lane relief) {
    mine.thread = Thread.currentThread();
    boolean needed = true;
    while (!closed) {
      if (needed && driver.compareAndSet(null, mine)) {
        Runnable due = runTurns(mine);
        driver.set(null);
        if (due != null) {
          syncs.incrementAndGet();
          if (relief.unwatchful || loop.hasArrived()) {
            relief.wake();
          }
          due.run();
        }
      } else {
        needed = rest(mine);
      }
    }
    running.countDown();
  }

  /** Runs the loop until a sync is due, which is returned, or until the end. */
  private @Nullable Runnable runTurns(Lane mine) {
    while (!closed) {
      boolean worked = loop.runTurn();
      Runnable due = sync;
      if (due != null) {
        sync = null;
        return due;
      }
      if (!worked) {
        mine.sleepWhile(() -> closed ? 0 : loop.nanosUntilWork());
      }
    }
    return null;
  }

  /**
   * Sleeps while the other one runs the loop, and for a moment while he syncs; returns whether
   * nobody runs it.
   */
  private boolean rest(Lane mine) {
    int seen = mine.syncsSeen;
    mine.sleepWhile(
        () -> {
          if (closed || (driver.get() == null && loop.hasArrived())) {
            return 0;
          }
          mine.unwatchful = true;
          if (syncs.get() == seen) {
            return Long.MAX_VALUE;
          }
          mine.unwatchful = false;
          return WATCH_NANOS;
        });
    mine.unwatchful = false;
    mine.syncsSeen = syncs.get();
    return driver.get() == null;
  }

  /** Sees to it that somebody runs the loop. Any thread. */
  private void wake() {
    Lane now = driver.get();
    if (now != null) {
      now.wake();
    } else {
      // One of them syncs and comes back to the loop; he need not be relieved for his own sake.
      Thread caller = Thread.currentThread();
      if (caller != one.thread && caller != other.thread) {
        one.wake();
        other.wake();
      }
    }
  }

  /**
   * Ends both threads, and returns when they have ended; a sync that is under way is waited for,
   * interrupts are kept for later. May be called twice; not by the loop.
   */
  @Override
  public void close() {
    closed = true;
    one.wake();
    other.wake();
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

  /** How long a thread may sleep. */
  private interface Patience {
    long nanos();
  }

  /** One of the two threads, and how it sleeps. */
  private static final class Lane {
    private volatile @Nullable Thread thread;
    private volatile boolean sleeping;

    /** Whether it sleeps until it is woken, whatever the other one does. */
    private volatile boolean unwatchful;

    /** Its own: how many syncs had begun when it last looked. */
    private int syncsSeen;

    /** Sleeps, unless what is asked after the wish to sleep was announced says 0. */
    void sleepWhile(Patience timeout) {
      sleeping = true;
      long nanos = timeout.nanos();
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
