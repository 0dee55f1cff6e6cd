package dev.quoin.kv.boot.cache;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Immutable options for a {@link QuoinCacheManager}. */
public final class CacheOptions {
  private static final CacheOptions DEFAULTS = new CacheOptions(null, false, false, null);

  final @Nullable Duration timeout;
  final boolean fallback;
  final boolean transactionAware;
  final @Nullable Near near;

  record Near(long maxEntries, Duration maxStaleness) {}

  private CacheOptions(
      @Nullable Duration timeout, boolean fallback, boolean transactionAware, @Nullable Near near) {
    this.near = near;
    this.timeout = timeout;
    this.fallback = fallback;
    this.transactionAware = transactionAware;
  }

  /** Returns options with the keyspace's timeout, no fallback, and no regard for transactions. */
  public static CacheOptions defaults() {
    return DEFAULTS;
  }

  /**
   * Returns a copy with a time limit for each read and write of an entry. The steps of clearing a
   * cache keep the keyspace's timeout.
   */
  public CacheOptions timeout(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("timeout: " + limit + " (expected: > 0)");
    }
    return new CacheOptions(limit, fallback, transactionAware, near);
  }

  /**
   * Returns a copy that says whether a failure of the store counts as a miss instead of being
   * thrown. {@link QuoinCache#putIfAbsent} always throws it.
   */
  public CacheOptions fallback(boolean enabled) {
    return new CacheOptions(timeout, enabled, transactionAware, near);
  }

  /**
   * Returns a copy that says whether puts, evictions and clears wait until the thread's Spring
   * transaction has committed. This needs {@code spring-tx}.
   *
   * <p>Until the commit, even that transaction reads the old values. If this process changes the
   * key outside the transaction meanwhile, the transaction's value is not stored. An eviction by
   * another process does not prevent that.
   *
   * <p>{@code CacheEvict} with {@code beforeInvocation = true} and {@code Cache.putIfAbsent} take
   * effect at once. Reactive transactions are not covered.
   */
  public CacheOptions transactionAware(boolean enabled) {
    return new CacheOptions(timeout, fallback, enabled, near);
  }

  /**
   * Returns a copy with a near cache, from which a read may miss the changes that other processes
   * have made within {@code maxStaleness}. This needs {@code kv-near-cache}.
   */
  public CacheOptions near(long maxEntries, Duration maxStaleness) {
    return new CacheOptions(
        timeout, fallback, transactionAware, new Near(maxEntries, maxStaleness));
  }
}
