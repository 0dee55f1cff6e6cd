package dev.quoin.kv.client;

import java.time.Duration;

/**
 * Options for the circuit breaker that the client keeps for each node. Immutable.
 *
 * <p>The breaker judges the node, not its calls. A call, ping or connection attempt that ends with
 * {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} counts as a failure only if the node is silent:
 * the client has no connection to it, or receives nothing for a quarter of {@link
 * PoolOptions#pingTimeout} after a ping. Responses count as successes, and no error that the node
 * reports counts as a failure.
 *
 * @param window the number of recent results over which the failure rate is computed; 50 by default
 * @param minimumCalls the number of results needed before the breaker can open; 10 by default
 * @param failurePercent the failure rate, in percent, at which the breaker opens; 50 by default
 * @param openFor how long the breaker stays open before it probes the node; 500 ms by default
 * @param probes the number of responses, to pings or calls, that close a half-open breaker, and the
 *     number of calls that it allows at a time; 2 by default
 */
public record BreakerOptions(
    int window, int minimumCalls, int failurePercent, Duration openFor, int probes) {
  private static final int ALL_PERCENT = 100;

  private static final BreakerOptions DEFAULTS =
      new BreakerOptions(50, 10, 50, Duration.ofMillis(500), 2);

  /**
   * Validates the options.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if a value is out of range
   */
  public BreakerOptions {
    Settings.atLeast("minimumCalls", minimumCalls, 1);
    Settings.atLeast("window", window, minimumCalls);
    Settings.atLeast("failurePercent", failurePercent, 1);
    if (failurePercent > ALL_PERCENT) {
      throw Settings.invalid("failurePercent", failurePercent, "<= 100");
    }
    Settings.positive("openFor", openFor);
    Settings.atLeast("probes", probes, 1);
  }

  /** Returns the default options. */
  public static BreakerOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given window size and minimum number of calls. */
  public BreakerOptions calls(int newWindow, int newMinimum) {
    return new BreakerOptions(newWindow, newMinimum, failurePercent, openFor, probes);
  }

  /** Returns a copy with the given failure rate threshold, from 1 to 100. */
  public BreakerOptions failurePercent(int percent) {
    return new BreakerOptions(window, minimumCalls, percent, openFor, probes);
  }

  /** Returns a copy with the given open duration and number of probe calls. */
  public BreakerOptions recovery(Duration newOpenFor, int newProbes) {
    return new BreakerOptions(window, minimumCalls, failurePercent, newOpenFor, newProbes);
  }
}
