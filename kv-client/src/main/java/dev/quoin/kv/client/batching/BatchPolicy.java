package dev.quoin.kv.client.batching;

import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.spi.message.Arguments;
import java.time.Duration;

/**
 * When the calls of a {@link Lane} wait for each other.
 *
 * @param directCalls the number of calls in flight up to which none waits
 * @param maxWaitNanos the longest wait for a response, including the linger time
 * @param batchesStandalone whether calls to a standalone node are batched too
 */
public record BatchPolicy(
    BatcherOptions options, int directCalls, long maxWaitNanos, boolean batchesStandalone) {
  /**
   * For a client without options. Waiting costs a caller up to a round trip, and saves CPU time
   * that matters only with more callers than a service's thread pool has. The short wait limits the
   * cost on a slow network.
   */
  public static final BatchPolicy AUTOMATIC =
      new BatchPolicy(BatcherOptions.defaults(), 64, Duration.ofMillis(5).toNanos(), false);

  /** A request that takes longer is probably waiting for a lock or a leader. */
  private static final Duration STALL = Duration.ofMillis(50);

  /** Returns the policy for options that the application has set. */
  public static BatchPolicy of(BatcherOptions options) {
    return new BatchPolicy(options, 0, Arguments.nanos(options.linger().plus(STALL)), true);
  }

  public int maxCalls() {
    return options.maxCalls();
  }

  int sends() {
    return options.sends();
  }

  long lingerNanos() {
    return Arguments.nanos(options.linger());
  }
}
