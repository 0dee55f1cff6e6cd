package dev.quoin.kv.records;

import java.time.Duration;

/**
 * Thrown by a {@link JobHandler} to run its job again after a delay, as after an HTTP 429. The
 * attempt does not count, and no failure is logged. It may also be the cause of the exception that
 * the handler throws.
 */
public final class RetryLaterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** How long the job waits. */
  final Duration delay;

  /**
   * Creates a request for a delay. A negative one counts as none.
   *
   * @throws IllegalArgumentException if the delay exceeds 100 years
   */
  public RetryLaterException(Duration delay) {
    super("the handler asks to run again in " + delay);
    this.delay = WorkerOptions.checkDelay(delay);
  }
}
