package dev.quoin.kv.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for retrying failed calls. Immutable.
 *
 * <p>Retries never extend a call's deadline, and only safe calls are retried: reads, calls that
 * were definitely not applied, and writes that the nodes deduplicate, such as those in a session.
 *
 * @param attempts the maximum number of attempts, including the first; by default limited only by
 *     the deadline
 * @param firstPause the backoff before the second attempt, which doubles with each further attempt;
 *     10 ms by default
 * @param longestPause the maximum backoff; 500 ms by default
 * @param attemptTimeout the timeout for each attempt of a call that is safe to resend, or null (the
 *     default) to use only the call's deadline
 */
public record RetryOptions(
    int attempts, Duration firstPause, Duration longestPause, @Nullable Duration attemptTimeout) {
  private static final RetryOptions DEFAULTS =
      new RetryOptions(Integer.MAX_VALUE, Duration.ofMillis(10), Duration.ofMillis(500), null);

  /**
   * Validates the options.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if a value is out of range
   */
  public RetryOptions {
    Settings.atLeast("attempts", attempts, 1);
    Settings.positive("firstPause", firstPause);
    Settings.atMost("firstPause", firstPause, "longestPause", longestPause);
    if (attemptTimeout != null) {
      Settings.positive("attemptTimeout", attemptTimeout);
    }
  }

  /** Returns the default options. */
  public static RetryOptions defaults() {
    return DEFAULTS;
  }

  /** Returns options that disable retries. */
  public static RetryOptions never() {
    return DEFAULTS.attempts(1);
  }

  /** Returns a copy with the given maximum number of attempts. */
  public RetryOptions attempts(int maxAttempts) {
    return new RetryOptions(maxAttempts, firstPause, longestPause, attemptTimeout);
  }

  /** Returns a copy with the given initial and maximum backoff. */
  public RetryOptions pauses(Duration first, Duration longest) {
    return new RetryOptions(attempts, first, longest, attemptTimeout);
  }

  /** Returns a copy with the given timeout for each attempt. */
  public RetryOptions attemptTimeout(Duration timeout) {
    return new RetryOptions(attempts, firstPause, longestPause, timeout);
  }
}
