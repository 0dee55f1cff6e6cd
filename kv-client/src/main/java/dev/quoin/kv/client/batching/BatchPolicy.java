package dev.quoin.kv.client.batching;

import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.spi.message.Arguments;
import java.time.Duration;

/**
 * When the calls of a {@link Lane} wait for each other.
 *
 * @param directCalls the number of calls in flight up to which none waits
 * @param batchesStandalone whether calls to a standalone node are batched too
 */
public record BatchPolicy(BatcherOptions options, int directCalls, boolean batchesStandalone) {
  /**
   * For a client without options. Waiting costs a caller up to a round trip, and saves CPU time
   * that matters only with more callers than a service's thread pool has.
   */
  public static final BatchPolicy AUTOMATIC = new BatchPolicy(BatcherOptions.defaults(), 64, false);

  /** A request that takes longer is probably waiting for a lock or a leader. */
  private static final Duration STALL = Duration.ofMillis(50);

  /** Returns the policy for options that the application has set. */
  public static BatchPolicy of(BatcherOptions options) {
    return new BatchPolicy(options, 0, true);
  }

  public int maxCalls() {
    return options.maxCalls();
  }

  /** Returns the longest wait of a call, including the linger time. */
  long maxWaitNanos() {
    return Arguments.nanos(options.linger().plus(STALL));
  }

  int sends() {
    return options.sends();
  }

  long lingerNanos() {
    return Arguments.nanos(options.linger());
  }
}
