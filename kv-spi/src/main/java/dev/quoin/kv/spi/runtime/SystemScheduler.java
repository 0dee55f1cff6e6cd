package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs tasks on daemon threads: one timer thread, and one worker for each concurrent task. Idle
 * threads exit, so that they do not pin the class loader of a stopped application.
 *
 * <p>The application may exhaust the heap or the threads for a while. The scheduler's own threads
 * wait that out, because a lost timer would permanently stop a periodic task.
 */
final class SystemScheduler implements Scheduler {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final long RETRY_NANOS = 20_000_000;
  private static final String WORKER = "quoin-worker-";

  private final ExecutorService workers;
  private final ScheduledThreadPoolExecutor timer;

  SystemScheduler() {
    this(IDLE_TIMEOUT);
  }

  SystemScheduler(Duration idleTimeout) {
    long nanos = idleTimeout.toNanos();
    workers =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            nanos,
            TimeUnit.NANOSECONDS,
            new SynchronousQueue<>(),
            daemons(WORKER));
    ThreadFactory timers = daemons("quoin-timer-");
    timer = new ScheduledThreadPoolExecutor(1, loop -> timers.newThread(() -> runTimer(loop)));
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(nanos, TimeUnit.NANOSECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    workers.execute(task);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    while (true) {
      try {
        return new Timer(task, delay);
      } catch (OutOfMemoryError e) {
        if (!Thread.currentThread().getName().startsWith(WORKER)) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /** Waiting for the next task allocates, and the pool cannot replace a thread without memory. */
  private void runTimer(Runnable loop) {
    try {
      loop.run();
    } catch (OutOfMemoryError e) {
      while (!restartTimer()) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private boolean restartTimer() {
    try {
      timer.prestartCoreThread();
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  /** A task that is handed to a worker when it is due. */
  private final class Timer implements Runnable, Cancellable {
    private final Runnable task;
    private final Future<?> due;

    /** Set if the pool threw, in which case it may still have queued this timer. */
    private volatile boolean rejected;

    Timer(Runnable task, Duration delay) {
      this.task = task;
      try {
        this.due = timer.schedule(this, delay.toNanos(), TimeUnit.NANOSECONDS);
      } catch (OutOfMemoryError e) {
        rejected = true;
        throw e;
      }
    }

    @Override
    public void run() {
      while (!rejected) {
        try {
          workers.execute(task);
          return;
        } catch (OutOfMemoryError e) {
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }

    @Override
    public void cancel() {
      due.cancel(false);
    }
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger number = new AtomicInteger();
    return task -> SystemThreads.daemon(prefix + number.incrementAndGet(), task);
  }
}
