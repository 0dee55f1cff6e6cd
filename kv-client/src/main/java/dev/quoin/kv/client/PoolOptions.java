package dev.quoin.kv.client;

import java.time.Duration;

/**
 * Options for the connection pool that the client keeps for each node. Immutable. For example:
 * {@code PoolOptions.defaults().connections(1, 8)}.
 *
 * <p>Calls wait in order while the pool is full. A call that has less time left than the node's
 * responses take lets newer ones pass, because those are more likely to finish in time.
 *
 * @param minConnections the number of connections kept open after the first call to the node; 1 by
 *     default
 * @param maxConnections the maximum number of connections, besides one for the renewals of leases,
 *     snapshots and near caches while the others are busy; another is opened when all open ones are
 *     full; 4 by default
 * @param callsPerConnection the number of in-flight calls at which a connection is full; 256 by
 *     default
 * @param connectTimeout the timeout for opening a connection; 5 seconds by default
 * @param pingAfter how long an idle connection may be silent before it is pinged, or closed if the
 *     pool is above its minimum size; 10 seconds by default. A connection with calls in flight is
 *     pinged after one fortieth of this time
 * @param pingTimeout how long to wait for the response to a ping before closing the connection,
 *     which fails its calls so that they can be retried; 1 second by default
 * @param firstPause the backoff after the first failed connection attempt, which doubles with each
 *     further failure; 50 ms by default
 * @param longestPause the maximum backoff; 1 second by default
 */
public record PoolOptions(
    int minConnections,
    int maxConnections,
    int callsPerConnection,
    Duration connectTimeout,
    Duration pingAfter,
    Duration pingTimeout,
    Duration firstPause,
    Duration longestPause) {
  private static final PoolOptions DEFAULTS =
      new PoolOptions(
          1,
          4,
          256,
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(1),
          Duration.ofMillis(50),
          Duration.ofSeconds(1));

  /**
   * Validates the options.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if a value is out of range
   */
  public PoolOptions {
    Settings.atLeast("minConnections", minConnections, 0);
    Settings.atLeast("maxConnections", maxConnections, Math.max(1, minConnections));
    Settings.atLeast("callsPerConnection", callsPerConnection, 1);
    Settings.positive("connectTimeout", connectTimeout);
    Settings.positive("pingAfter", pingAfter);
    Settings.positive("pingTimeout", pingTimeout);
    Settings.positive("firstPause", firstPause);
    Settings.atMost("firstPause", firstPause, "longestPause", longestPause);
  }

  /** Returns the default options. */
  public static PoolOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given minimum and maximum number of connections. */
  public PoolOptions connections(int min, int max) {
    return new PoolOptions(
        min,
        max,
        callsPerConnection,
        connectTimeout,
        pingAfter,
        pingTimeout,
        firstPause,
        longestPause);
  }

  /** Returns a copy with the given limit on in-flight calls per connection. */
  public PoolOptions callsPerConnection(int calls) {
    return new PoolOptions(
        minConnections,
        maxConnections,
        calls,
        connectTimeout,
        pingAfter,
        pingTimeout,
        firstPause,
        longestPause);
  }

  /** Returns a copy with the given connect timeout. */
  public PoolOptions connectTimeout(Duration timeout) {
    return new PoolOptions(
        minConnections,
        maxConnections,
        callsPerConnection,
        timeout,
        pingAfter,
        pingTimeout,
        firstPause,
        longestPause);
  }

  /** Returns a copy with the given {@link #pingAfter} and {@link #pingTimeout}. */
  public PoolOptions ping(Duration after, Duration timeout) {
    return new PoolOptions(
        minConnections,
        maxConnections,
        callsPerConnection,
        connectTimeout,
        after,
        timeout,
        firstPause,
        longestPause);
  }

  /** Returns a copy with the given initial and maximum backoff between connection attempts. */
  public PoolOptions pauses(Duration first, Duration longest) {
    return new PoolOptions(
        minConnections,
        maxConnections,
        callsPerConnection,
        connectTimeout,
        pingAfter,
        pingTimeout,
        first,
        longest);
  }
}
