package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.runtime.Threads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drives a loop with threads that take turns. One runs the loop and sleeps while it is idle. When a
 * turn leaves a job that may block, the same thread performs it, and another thread takes over the
 * loop if work arrives meanwhile. Under light load, a write is thus made durable and applied
 * without a thread handoff.
 *
 * <pre>
 *             claims the driver             a turn leaves a job;
 *             if it is null                 releases the driver
 *   standby ─────────────────▶ driving ───────────────────────▶ busy
 *    ▲                   (sleeps without work)                   │
 *    └───────────────────────────────────────────────────────────┘
 *                 the job ends; it tries to claim the loop at once
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Only the driver runs turns. Claiming and releasing {@link #driver} orders one driver's
 *       turns before those of the next.
 *   <li>At most one sync and one follow-up run at a time, so one of the three threads is not busy.
 *   <li>While the loop has no driver, the first thread that is not busy is awake, or wakes within
 *       {@link #POLL_NANOS} for the timers. A task from another thread wakes it at once.
 *   <li>A thread sets its flags before it checks for work, and a waker publishes the work before it
 *       reads those flags, so no wake-up is lost.
 * </ul>
 */
public final class LoopThreads implements LoopDriver {
  /** One thread may sync and one run a follow-up, and the loop still needs a third. */
  private static final int THREADS = 3;

  /** How often a standby thread checks for due timers while jobs are occurring. */
  private static final long POLL_NANOS = 20_000_000;

  /**
   * A task that a turn has started, and the executor for it if the loop's thread has other work.
   */
  private record FollowUp(Runnable task, Executor pool) {}

  private final RaftLoop loop;
  private final List<Worker> workers = Stream.generate(Worker::new).limit(THREADS).toList();

  /** The worker that currently has exclusive use of the loop, or null. */
  private final AtomicReference<@Nullable Worker> driver = new AtomicReference<>();

  // What the last turn has left to do. Accessed only by the current driver.
  private @Nullable Runnable sync;
  private @Nullable FollowUp followUp;

  /** The number of jobs started. */
  private final AtomicInteger jobs = new AtomicInteger();

  /** The worker that runs a follow-up, or null. */
  private volatile @Nullable Worker followingUp;

  private volatile boolean closed;

  private LoopThreads(Function<Executor, RaftLoop> factory) {
    this.loop = factory.apply(task -> sync = task);
  }

  /**
   * Implements {@link Starter} with threads whose names are {@code name} followed by {@code -loop-}
   * and a number.
   */
  public static LoopThreads start(
      Threads threads, String name, Function<Executor, RaftLoop> factory) {
    LoopThreads driver = new LoopThreads(factory);
    Runnable wakeUp = driver::wake;
    driver.loop.onWork(() -> Burst.atEnd(wakeUp));
    for (int i = 0; i < THREADS; i++) {
      Worker worker = driver.workers.get(i);
      threads.start(name + "-loop-" + (i + 1), () -> driver.run(worker));
    }
    return driver;
  }

  @Override
  public RaftLoop loop() {
    return loop;
  }

  @Override
  public Executor afterTurn(Executor pool) {
    return task -> {
      if (loop.inLoop() && followUp == null && followingUp == null) {
        followUp = new FollowUp(task, pool);
      } else {
        pool.execute(task);
      }
    };
  }

  private void run(Worker self) {
    self.thread = Thread.currentThread();
    try {
      runOrHalt(() -> work(self));
    } finally {
      self.ended.complete(true);
    }
  }

  private void work(Worker self) {
    boolean needed = true;
    while (!closed) {
      if (needed && driver.compareAndSet(null, self)) {
        Runnable job = runTurns(self);
        self.isBusy = job != null;
        driver.set(null);
        if (job != null) {
          jobs.incrementAndGet();
          Worker standby = standby();
          if (standby != null && (standby.parkedIndefinitely || loop.hasExternalTasks())) {
            standby.wake();
          }
          job.run();
          self.isBusy = false;
        }
      } else {
        needed = standBy(self);
      }
    }
  }

  /** Runs turns until one leaves a job, and returns that job. Returns null once closed. */
  private @Nullable Runnable runTurns(Worker self) {
    while (!closed) {
      boolean worked = loop.runTurn();
      Runnable job = takeJob(self);
      if (job != null) {
        return job;
      }
      if (!worked) {
        self.sleepFor(() -> closed ? 0 : loop.nanosUntilWork());
      }
    }
    return null;
  }

  /** Returns the last turn's sync, or else its follow-up if the loop has nothing more to do. */
  private @Nullable Runnable takeJob(Worker self) {
    Runnable due = sync;
    FollowUp next = followUp;
    sync = null;
    followUp = null;
    if (next == null) {
      return due;
    }
    if (due != null || loop.nanosUntilWork() <= 0) {
      runOrHalt(() -> next.pool.execute(next.task));
      return due;
    }
    followingUp = self;
    return () -> {
      runOrHalt(next.task);
      // An interrupt status would keep this thread from sleeping.
      Thread.interrupted();
      followingUp = null;
    };
  }

  private void runOrHalt(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      loop.halt(e);
    }
  }

  /**
   * Returns the worker that takes over a loop without a driver, or null if a worker has just
   * finished its job and is about to.
   */
  private @Nullable Worker standby() {
    for (Worker worker : workers) {
      if (!worker.isBusy) {
        return worker;
      }
    }
    return null;
  }

  /**
   * Sleeps while another thread runs the loop, or briefly while that performs a job. Returns
   * whether the loop has no driver.
   */
  private boolean standBy(Worker self) {
    int seen = self.jobsSeen;
    self.sleepFor(() -> {
      if (closed || (driver.get() == null && loop.hasExternalTasks())) {
        return 0;
      }
      self.parkedIndefinitely = true;
      if (jobs.get() == seen && driver.get() != null) {
        return Long.MAX_VALUE;
      }
      self.parkedIndefinitely = false;
      return POLL_NANOS;
    });
    self.parkedIndefinitely = false;
    self.jobsSeen = jobs.get();
    return driver.get() == null;
  }

  /** Wakes a thread to run the loop. May be called from any thread. */
  private void wake() {
    Worker now = driver.get();
    // A worker that calls this at the end of its job returns to the loop itself.
    Worker next = now != null || isWorker(Thread.currentThread()) ? now : standby();
    if (next != null) {
      next.wake();
    }
  }

  private boolean isWorker(Thread thread) {
    for (Worker worker : workers) {
      if (worker.thread == thread) {
        return true;
      }
    }
    return false;
  }

  /**
   * Stops the threads and waits uninterruptibly for the current turn and sync. Idempotent. The
   * callback of a failure may close the node from a job, so this method waits neither for the
   * calling thread nor for a follow-up, which could as well have run in its pool.
   */
  @Override
  public void close() {
    closed = true;
    workers.forEach(Worker::wake);
    for (Worker worker : workers) {
      if (worker.thread != Thread.currentThread() && worker != followingUp) {
        worker.ended.join();
      }
    }
  }

  /** The state of one thread. */
  private static final class Worker {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile @Nullable Thread thread;
    private volatile boolean sleeping;

    /** Whether the thread performs a job. */
    private volatile boolean isBusy;

    /** Whether the thread sleeps without a timeout, and so must be woken when a job starts. */
    private volatile boolean parkedIndefinitely;

    /** The job count when this thread last woke. Confined to this thread. */
    private int jobsSeen;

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
