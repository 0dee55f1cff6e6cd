package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for {@link Workers}. Each method returns a changed copy, and throws {@link
 * IllegalArgumentException} for a value out of range. No duration may exceed 100 years.
 */
public final class WorkerOptions {
  /** The defaults, which retry a failing job for about half a day. */
  public static final WorkerOptions DEFAULT =
      new WorkerOptions(
          null,
          Duration.ofSeconds(1),
          Duration.ofHours(1),
          Duration.ofSeconds(30),
          null,
          Duration.ofSeconds(20),
          null,
          null);

  private static final int DEFAULT_ATTEMPTS = 25;
  private static final Duration MAX_DURATION = Duration.ofDays(36_525);

  final int maxAttempts;

  /** Null unless the application has set it, because the default of a task differs. */
  private final @Nullable Integer chosenAttempts;

  private final Duration firstDelay;
  private final Duration maxDelay;
  final Duration claimTime;
  final @Nullable Duration timeLimit;
  final Duration closeTimeout;
  final @Nullable Executor executor;
  final @Nullable Consumer<AttemptReport> listener;

  private WorkerOptions(
      @Nullable Integer chosenAttempts,
      Duration firstDelay,
      Duration maxDelay,
      Duration claimTime,
      @Nullable Duration timeLimit,
      Duration closeTimeout,
      @Nullable Executor executor,
      @Nullable Consumer<AttemptReport> listener) {
    this.chosenAttempts = chosenAttempts;
    this.maxAttempts = chosenAttempts == null ? DEFAULT_ATTEMPTS : chosenAttempts;
    this.firstDelay = firstDelay;
    this.maxDelay = maxDelay;
    this.claimTime = claimTime;
    this.timeLimit = timeLimit;
    this.closeTimeout = closeTimeout;
    this.executor = executor;
    this.listener = listener;
  }

  /**
   * Sets after how many attempts a job becomes a dead letter. The default is 25, and unlimited for
   * a {@link RecurringTask}.
   *
   * <p>An attempt counts from its start, so a job that ends its process, as by exhausting the
   * memory, becomes a dead letter after its last attempt. The jobs that ran beside it lose their
   * attempts too. From the fourth attempt on, workers start such jobs at different times, so that a
   * short job is repeated only a few times. A job that takes longer than the time between two
   * crashes is repeated until the crashing one has died.
   */
  public WorkerOptions maxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException("maxAttempts: " + attempts + " (expected: > 0)");
    }
    return new WorkerOptions(
        attempts, firstDelay, maxDelay, claimTime, timeLimit, closeTimeout, executor, listener);
  }

  /**
   * Sets the delay after the first failure, which doubles with each further one up to {@code max}.
   * Up to a tenth is added at random. The defaults are one second and one hour.
   */
  public WorkerOptions backoff(Duration first, Duration max) {
    check("first delay", first, Duration.ZERO);
    check("maximum delay", max, first);
    return new WorkerOptions(
        chosenAttempts, first, max, claimTime, timeLimit, closeTimeout, executor, listener);
  }

  /**
   * Sets how long a claim lasts unless it is extended, and so how soon the jobs of a dead process
   * run again. Workers extend a claim after a third of this time, so it does not limit a handler.
   * The default is 30 seconds, and the minimum 100 ms.
   */
  public WorkerOptions claimTime(Duration time) {
    check("claimTime", time, Duration.ofMillis(100));
    return new WorkerOptions(
        chosenAttempts, firstDelay, maxDelay, time, timeLimit, closeTimeout, executor, listener);
  }

  /**
   * Sets after how long a handler is interrupted and its attempt fails. By default there is no
   * limit. A handler that is still running a second later keeps its thread, but no longer counts as
   * a worker, for up to 256 such handlers.
   *
   * <p>A handler that ignores interrupts, as in a blocking socket read, may run beside its retry.
   * After that second, a warning shows where its thread is stuck.
   */
  public WorkerOptions timeLimit(Duration time) {
    check("timeLimit", time, Duration.ofMillis(1));
    return new WorkerOptions(
        chosenAttempts, firstDelay, maxDelay, claimTime, time, closeTimeout, executor, listener);
  }

  /** Sets how long {@link Workers#close} waits for running handlers. The default is 20 seconds. */
  public WorkerOptions closeTimeout(Duration time) {
    check("closeTimeout", time, Duration.ZERO);
    return new WorkerOptions(
        chosenAttempts, firstDelay, maxDelay, claimTime, timeLimit, time, executor, listener);
  }

  /**
   * Runs handlers on the application's executor, which the workers never shut down. A job that it
   * rejects returns to the queue without counting the attempt. So does one that it has not started
   * within the {@linkplain #claimTime claim time}.
   *
   * <p>Give it at least as many threads as there are workers, and more if handlers can get stuck.
   * By default, handlers run on Quoin's daemon threads.
   */
  public WorkerOptions executor(Executor handlers) {
    requireNonNull(handlers, "executor");
    return new WorkerOptions(
        chosenAttempts,
        firstDelay,
        maxDelay,
        claimTime,
        timeLimit,
        closeTimeout,
        handlers,
        listener);
  }

  /**
   * Reports the end of each attempt, before its result is stored. The listener runs on the
   * handler's thread or on one of the workers' own, so it must be thread-safe and must not block.
   * An exception that it throws is logged. {@link QueueMetrics} needs no listener here.
   */
  public WorkerOptions listener(Consumer<AttemptReport> reports) {
    requireNonNull(reports, "listener");
    return new WorkerOptions(
        chosenAttempts,
        firstDelay,
        maxDelay,
        claimTime,
        timeLimit,
        closeTimeout,
        executor,
        reports);
  }

  WorkerOptions forTask() {
    return chosenAttempts == null ? maxAttempts(Integer.MAX_VALUE) : this;
  }

  Duration delayAfter(int attempt, long random) {
    long millis =
        (long)
            Math.min(
                Math.scalb((double) firstDelay.toMillis(), attempt - 1),
                (double) maxDelay.toMillis());
    return Duration.ofMillis(millis + Math.floorMod(random, millis / 10 + 1));
  }

  static Duration checkDelay(Duration delay) {
    return delay.isNegative() ? Duration.ZERO : check("delay", delay, Duration.ZERO);
  }

  static Duration check(String name, Duration time, Duration min) {
    if (time.compareTo(min) < 0 || time.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s to 100 years)".formatted(name, time, min));
    }
    return time;
  }
}
