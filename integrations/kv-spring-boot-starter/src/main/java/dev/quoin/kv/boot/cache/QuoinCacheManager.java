package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.internal.text.Escapes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Creates a {@link QuoinCache} for each name on first use. All caches share one keyspace.
 * Thread-safe.
 */
public final class QuoinCacheManager implements CacheManager, DisposableBean {
  private final CacheEntries.Reads reads;
  private final Function<String, QuoinCache> factory;
  private final Map<String, QuoinCache> caches = new ConcurrentHashMap<>();

  /**
   * Creates a manager with the default options.
   *
   * @param codec converts the cached values
   * @param ttls returns the time to live of a cache's entries, given its name; zero for no expiry
   * @param cacheNulls whether null is a value that can be cached
   * @param onCreated receives each new cache
   */
  public QuoinCacheManager(
      Keyspace keyspace,
      Codec<Object> codec,
      Function<String, Duration> ttls,
      boolean cacheNulls,
      Consumer<QuoinCache> onCreated) {
    this(keyspace, codec, ttls, cacheNulls, onCreated, CacheOptions.defaults());
  }

  /** Creates a manager with the given options. */
  public QuoinCacheManager(
      Keyspace keyspace,
      Codec<Object> codec,
      Function<String, Duration> ttls,
      boolean cacheNulls,
      Consumer<QuoinCache> onCreated,
      CacheOptions options) {
    Keyspace limited = options.timeout == null ? keyspace : keyspace.withTimeout(options.timeout);
    this.reads =
        options.near == null
            ? new CacheEntries.DirectReads(limited)
            : NearReads.open(limited, options.near.maxEntries(), options.near.maxStaleness());
    CacheEntries.Store store = new CacheEntries.Store(keyspace, limited, reads, options.fallback);
    this.factory =
        name -> {
          Duration ttl = ttls.apply(name);
          QuoinCache cache =
              new QuoinCache(
                  name,
                  store,
                  codec,
                  ttl.isZero() ? Expiry.NEVER : Expiry.after(ttl),
                  cacheNulls,
                  options.transactionAware);
          onCreated.accept(cache);
          return cache;
        };
  }

  @Override
  public Cache getCache(String name) {
    QuoinCache cache = caches.get(name);
    return cache != null ? cache : caches.computeIfAbsent(name, factory);
  }

  /** Returns the names of the caches that this manager has created. */
  @Override
  public Collection<String> getCacheNames() {
    return Set.copyOf(caches.keySet());
  }

  /**
   * Returns the {@code NearCache} that all caches of this manager share, or empty if there is none.
   * The type is not declared, because its module is optional.
   */
  public Optional<Object> nearCache() {
    return Optional.ofNullable(reads.nearCache());
  }

  /** Waits for the changes that the store does not have yet, up to one timeout for each cache. */
  @Override
  public void destroy() {
    reads.close();
    List<String> stale =
        caches.values().stream().filter(cache -> !cache.flush()).map(Cache::getName).toList();
    if (!stale.isEmpty()) {
      System.getLogger(QuoinCache.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "The store has missed changes to the caches "
                  + Escapes.of(String.valueOf(stale))
                  + ", which may return stale values until those expire. Clear them to prevent that.");
    }
  }
}
