package dev.quoin.kv.core;

import dev.quoin.kv.Route;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import java.time.Duration;

/**
 * The options of an {@link EmbeddedKv}. Immutable. For example: {@code
 * EmbeddedOptions.defaults().durability(Durability.BUFFERED)}.
 *
 * @param durability how durable a write is when it returns; {@link Durability#SYNC} by default
 * @param isDurabilityChosen whether {@link #durability(Durability)} has been called. If not, an
 *     engine that is set never to sync lowers the durability to BUFFERED, instead of being refused
 * @param timeout the timeout of each call; 10 seconds by default
 * @param keyLimitBytes the maximum key size of new keyspaces; 480 bytes by default, at most 4 KiB
 * @param valueLimitBytes the maximum value size of new keyspaces; 1 MiB by default, at most 16 MiB
 * @param route the route rule of new keyspaces; by default all keys share one route. Set it to find
 *     CROSS_SHARD errors before an application moves to a cluster
 * @param asyncParallelism the maximum number of asynchronous calls that run at once; 64 by default
 * @param asyncQueue the maximum number of queued asynchronous calls, beyond which calls fail with
 *     OVERLOADED; by default {@link Integer#MAX_VALUE}, which limits them to half of the memory
 *     budget instead
 * @param closesEngine whether closing the store closes its engine; true by default
 * @param platform the source of time, threads and randomness; the system's by default
 */
public record EmbeddedOptions(
    Durability durability,
    boolean isDurabilityChosen,
    Duration timeout,
    int keyLimitBytes,
    int valueLimitBytes,
    RouteRule route,
    int asyncParallelism,
    int asyncQueue,
    boolean closesEngine,
    Platform platform) {
  /** The upper bound of {@link #valueLimitBytes()}. */
  public static final int MAX_VALUE_LIMIT_BYTES = 16 << 20;

  private static final EmbeddedOptions DEFAULTS =
      new EmbeddedOptions(
          Durability.SYNC,
          false,
          Duration.ofSeconds(10),
          SizeLimits.DEFAULT.keyBytes(),
          SizeLimits.DEFAULT.valueBytes(),
          RouteRule.single(),
          64,
          Integer.MAX_VALUE,
          true,
          Platform.system());

  /** Throws an IllegalArgumentException if an option is out of range. */
  public EmbeddedOptions {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout: " + timeout + " (expected: > 0)");
    }
    if (keyLimitBytes < SizeLimits.DEFAULT.keyBytes()
        || keyLimitBytes > SizeLimits.MAX.keyBytes()) {
      throw new IllegalArgumentException(
          "keyLimitBytes: %s (expected: %s to %s)"
              .formatted(keyLimitBytes, SizeLimits.DEFAULT.keyBytes(), SizeLimits.MAX.keyBytes()));
    }
    if (valueLimitBytes < 1 || valueLimitBytes > MAX_VALUE_LIMIT_BYTES) {
      throw new IllegalArgumentException(
          "valueLimitBytes: "
              + valueLimitBytes
              + " (expected: 1 to "
              + MAX_VALUE_LIMIT_BYTES
              + ")");
    }
    if (asyncParallelism < 1) {
      throw new IllegalArgumentException(
          "asyncParallelism: " + asyncParallelism + " (expected: >= 1)");
    }
    if (asyncQueue < 1) {
      throw new IllegalArgumentException("asyncQueue: " + asyncQueue + " (expected: >= 1)");
    }
  }

  /** Returns the default options. */
  public static EmbeddedOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with the given durability. */
  public EmbeddedOptions durability(Durability other) {
    return new EmbeddedOptions(
        other,
        true,
        timeout,
        keyLimitBytes,
        valueLimitBytes,
        route,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        platform);
  }

  /** Returns a copy with the given call timeout. */
  public EmbeddedOptions timeout(Duration other) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        other,
        keyLimitBytes,
        valueLimitBytes,
        route,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        platform);
  }

  /**
   * Returns a copy with the given maximum key size for new keyspaces. A store on {@code lmdb} does
   * not open with more than the default. For existing keyspaces, see {@link
   * EmbeddedKv#raiseLimits}.
   */
  public EmbeddedOptions keyLimitBytes(int other) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        other,
        valueLimitBytes,
        route,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        platform);
  }

  /** Returns a copy with the given maximum value size for new keyspaces. */
  public EmbeddedOptions valueLimitBytes(int other) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        keyLimitBytes,
        other,
        route,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        platform);
  }

  /**
   * Returns a copy with the given route for new keyspaces.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT if the length of a prefix is out of range
   */
  public EmbeddedOptions route(Route other) {
    return route(RouteRule.of(other));
  }

  /** Returns a copy with the given route rule for new keyspaces. */
  public EmbeddedOptions route(RouteRule other) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        keyLimitBytes,
        valueLimitBytes,
        other,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        platform);
  }

  /** Returns a copy with the given limits on running and queued asynchronous calls. */
  public EmbeddedOptions async(int parallelism, int queue) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        keyLimitBytes,
        valueLimitBytes,
        route,
        parallelism,
        queue,
        closesEngine,
        platform);
  }

  /** Returns a copy that leaves the engine open when the store is closed. */
  public EmbeddedOptions keepEngineOpen() {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        keyLimitBytes,
        valueLimitBytes,
        route,
        asyncParallelism,
        asyncQueue,
        false,
        platform);
  }

  /** Returns a copy with the given platform. */
  public EmbeddedOptions platform(Platform other) {
    return new EmbeddedOptions(
        durability,
        isDurabilityChosen,
        timeout,
        keyLimitBytes,
        valueLimitBytes,
        route,
        asyncParallelism,
        asyncQueue,
        closesEngine,
        other);
  }
}
