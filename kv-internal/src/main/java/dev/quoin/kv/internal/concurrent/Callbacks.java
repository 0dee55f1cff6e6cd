package dev.quoin.kv.internal.concurrent;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An executor for user callbacks, such as the dependent stages of a future. It runs them on
 * scheduler threads, so a callback that blocks does not stall an event loop, a timer or other
 * callbacks.
 *
 * <p>While callbacks are fast, a single thread runs them in FIFO order and wakes once for each
 * burst. If the queue makes no progress for {@link #STALL_INTERVAL}, another thread is added.
 * Thread-safe.
 *
 * <p>The queue has a limit in bytes, a quarter of {@link ProcessMemory#limitBytes}. It never drops
 * a task, so its owner must {@linkplain #checkRoom check for room} before it starts a call.
 */
public final class Callbacks implements Executor {
  private static final Duration STALL_INTERVAL = Duration.ofMillis(10);

  /** The stall check waits one more interval per this many workers, as they may just be busy. */
  private static final int WORKERS_PER_INTERVAL = 64;

  /** The approximate size of a task with its future and their dependent stages. */
  private static final int TASK_BYTES = 256;

  /** Gives each queued task its own identity, because one task may be queued more than once. */
  private static final class QueuedTask {
    final Runnable task;
    final long bytes;

    QueuedTask(Runnable task, long bytes) {
      this.task = task;
      this.bytes = bytes;
    }
  }

  private final Scheduler scheduler;
  private final ConcurrentLinkedQueue<QueuedTask> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger workers = new AtomicInteger();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
  private final Runnable wake = this::wake;
  private @Nullable QueuedTask lastHead;
  private int stalledChecks;

  /** Creates an executor that uses the platform's scheduler. */
  public Callbacks(Platform platform) {
    this.scheduler = platform.scheduler();
  }

  /** Runs a task on another thread. The task may block and must handle its own exceptions. */
  @Override
  public void execute(Runnable task) {
    execute(task, 0);
  }

  /** Like {@link #execute(Runnable)}, for a task that keeps a result of the given size. */
  public void execute(Runnable task, long resultBytes) {
    QueuedTask queued = new QueuedTask(task, TASK_BYTES + resultBytes);
    queue.add(queued);
    queuedBytes.addAndGet(queued.bytes);
    Burst.atEnd(wake);
  }

  /** Returns an {@code OVERLOADED} failure if the queue is full, and otherwise null. */
  public @Nullable KvException checkRoom() {
    long limit = Share.CALLBACKS.of(ProcessMemory.limitBytes());
    return queuedBytes.get() < limit
        ? null
        : KvException.notApplied(
            ErrorCode.OVERLOADED,
            "results of %s bytes are waiting for slow continuations of asynchronous calls; start fewer calls at a time"
                .formatted(limit));
  }

  private void wake() {
    if (workers.compareAndSet(0, 1)) {
      startWorker();
    } else {
      scheduleCheck();
    }
  }

  /** Starts a worker that is already counted. If that fails, the stall check tries again. */
  private void startWorker() {
    try {
      scheduler.execute(this::work);
    } catch (OutOfMemoryError | StackOverflowError e) {
      workers.decrementAndGet();
      scheduleCheck();
    }
  }

  private void work() {
    do {
      for (QueuedTask queued = queue.poll(); queued != null; queued = queue.poll()) {
        queuedBytes.addAndGet(-queued.bytes);
        try {
          queued.task.run();
        } catch (RuntimeException | Error e) {
          workers.decrementAndGet();
          scheduleCheck();
          throw e;
        }
        // Do not let one task's interrupt status leak into the next.
        Thread.interrupted();
      }
      // A task queued after the last poll saw this worker as active, so check the queue again.
    } while (workers.decrementAndGet() == 0 && !queue.isEmpty() && workers.compareAndSet(0, 1));
  }

  private void scheduleCheck() {
    if (isCheckScheduled.compareAndSet(false, true)) {
      try {
        scheduler.schedule(this::checkForStall, STALL_INTERVAL);
      } catch (RuntimeException | Error e) {
        isCheckScheduled.set(false);
        throw e;
      }
    }
  }

  /** Adds a worker if the head of the queue has not moved. Never runs concurrently with itself. */
  private void checkForStall() {
    QueuedTask next = queue.peek();
    stalledChecks = next != null && next == lastHead ? stalledChecks + 1 : 0;
    lastHead = next;
    if (stalledChecks > workers.get() / WORKERS_PER_INTERVAL) {
      stalledChecks = 0;
      workers.incrementAndGet();
      startWorker();
    }
    isCheckScheduled.set(false);
    if (!queue.isEmpty()) {
      scheduleCheck();
    }
  }
}
