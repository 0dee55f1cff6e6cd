package dev.quoin.kv.spi.runtime;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks on daemon threads: one timer thread, and one worker for each concurrent task. Idle
 * threads exit, so that they do not pin the class loader of a stopped application.
 */
final class SystemScheduler implements Scheduler {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final ExecutorService workers;
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, daemons("quoin-timer-"));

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
            daemons("quoin-worker-"));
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
    Future<?> due =
        timer.schedule(() -> workers.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> due.cancel(false);
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger number = new AtomicInteger();
    return task -> SystemThreads.daemon(prefix + number.incrementAndGet(), task);
  }
}
