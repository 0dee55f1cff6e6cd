package dev.quoin.kv.client;

import java.time.Duration;

/**
 * How many connections a client has to each node, and how it looks after them. Immutable; read as
 * {@code PoolOptions.defaults().connections(1, 8)}.
 *
 * @param minConnections how many are kept open once the node has been called; 1 unless told
 *     otherwise
 * @param maxConnections how many there are at most: another is made when all that are open are
 *     full; 4 unless told otherwise
 * @param callsPerConnection how many calls are under way on one before it is full; 256 unless told
 *     otherwise
 * @param connectTimeout how long making one may take; 5 seconds unless told otherwise
 * @param pingAfter how long one may be silent before the node is asked whether it is there, and one
 *     beyond the minimum idle before it is closed; 10 seconds unless told otherwise. While calls
 *     wait for an answer, a fortieth of it
 * @param pingTimeout how long the node may take to say so before the connection is given up, and
 *     its calls are made elsewhere; 1 second unless told otherwise
 * @param firstPause how long to wait before the second attempt to connect; it doubles with every
 *     further one; 50 ms unless told otherwise
 * @param longestPause the longest such pause; 1 second unless told otherwise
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

  /** Refuses what makes no sense: INVALID_ARGUMENT. */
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

  /** Returns what holds unless told otherwise. */
  public static PoolOptions defaults() {
    return DEFAULTS;
  }

  /** Returns how long a connection may be silent on which calls wait for an answer. */
  Duration pingAfterCall() {
    return pingAfter.dividedBy(40);
  }

  /** Returns the same options with other numbers of connections. */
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

  /** Returns the same options with another number of calls under way on a connection. */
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

  /** Returns the same options with another time that connecting may take. */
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

  /** Returns the same options with other times for pings. */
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

  /** Returns the same options with other pauses between attempts to connect. */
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
