package dev.quoin.kv.backup;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repeats blocking tasks until closed, with a backoff after failures, which it records.
 * Thread-safe.
 */
final class RepeatedTasks {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofMinutes(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** The message of each task whose latest attempt failed, by task. */
  final Map<String, String> failures = new ConcurrentSkipListMap<>();

  private final Repository repository;
  private final Scheduler scheduler;
  private final List<CountDownLatch> tasks = new CopyOnWriteArrayList<>();
  private volatile boolean closing;

  RepeatedTasks(Repository repository) {
    this.repository = repository;
    this.scheduler = repository.platform.scheduler();
  }

  /** Runs {@code step} repeatedly. Its argument is true for the last run before closing. */
  void repeat(String taskName, Consumer<Boolean> step) {
    CountDownLatch ended = new CountDownLatch(1);
    tasks.add(ended);
    scheduler.executeBlocking(() -> runStep(taskName, step, ended, 0, Duration.ZERO));
  }

  private void runStep(
      String taskName, Consumer<Boolean> step, CountDownLatch ended, int failed, Duration wait) {
    boolean isLast = closing;
    boolean isOver = isLast;
    Runnable next;
    if (!isLast && wait.compareTo(Duration.ZERO) > 0) {
      next = () -> runStep(taskName, step, ended, failed, wait.minus(ChangeCapture.POLL));
    } else if (attempt(taskName, () -> step.accept(isLast))) {
      next = () -> runStep(taskName, step, ended, 0, Duration.ZERO);
    } else {
      isOver = closing;
      Backoff backoff = new Backoff(FIRST_RETRY, MAX_RETRY, repository.platform.random());
      next = () -> runStep(taskName, step, ended, failed + 1, backoff.pause(failed + 1));
    }
    if (isOver) {
      ended.countDown();
    } else {
      scheduler.schedule(() -> scheduler.executeBlocking(next), ChangeCapture.POLL);
    }
  }

  /**
   * Runs {@code work}, and returns whether it succeeded. Warns unless it failed in the same way
   * before.
   */
  boolean attempt(String taskName, Runnable work) {
    try {
      work.run();
      failures.remove(taskName);
      return true;
    } catch (RuntimeException | Error e) {
      String failure = taskName + " failed: " + (e instanceof KvException ? e.getMessage() : e);
      if (failure.equals(failures.put(taskName, failure)) && !closing) {
        return false;
      }
      repository.warnings.accept(
          closing
              ? taskName
                  + " did not finish before shutdown, and will run again after the next start: "
                  + e.getMessage()
              : failure);
      return false;
    }
  }

  /**
   * Lets the first task run once more, and then cancels the others. Blocks for at most ten seconds.
   */
  void close() {
    closing = true;
    repository.retries.stopRetrying();
    long timeoutNanos = CLOSE_TIMEOUT.toNanos();
    try {
      for (CountDownLatch task : tasks) {
        if (!task.await(timeoutNanos, TimeUnit.NANOSECONDS)) {
          repository.warnings.accept(
              "the latest changes may not be archived: "
                  + repository.target
                  + " or the nodes did not respond in time");
        }
        repository.retries.cancel();
        timeoutNanos /= 2;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
