package dev.quoin.kv.records;

import java.time.Duration;
import java.util.Optional;

/**
 * An attempt that has ended, as a {@linkplain WorkerOptions#listener listener} receives it.
 *
 * <p>If a process dies during an attempt, the workers that take over its job report that attempt as
 * failed. They do not know its times, which are then zero.
 *
 * @param id the {@linkplain Job#id ID} of the job
 * @param attempt the number of the attempt, starting at 1
 * @param result what follows for the job
 * @param waitTime how long the job had been due when its handler started
 * @param runTime how long the handler ran until the result was known
 * @param failure what the handler threw, or why the workers ended the attempt
 */
public record AttemptReport(
    String id,
    int attempt,
    Result result,
    Duration waitTime,
    Duration runTime,
    Optional<Throwable> failure) {
  /** What follows an attempt. */
  public enum Result {
    /** The handler returned. */
    COMPLETED,
    /** The attempt failed, and the job is retried. */
    FAILED,
    /**
     * The job runs again, and the attempt does not count: the handler threw {@link
     * RetryLaterException}, or the workers closed.
     */
    POSTPONED,
    /** The job becomes a dead letter, or a recurring task gives up this occurrence. */
    DEAD
  }
}
