package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Creates a {@link QuoinCache} for each name on first use. All caches share one keyspace.
 * Thread-safe.
 */
public final class QuoinCacheManager implements CacheManager {
  private final Function<String, QuoinCache> factory;
  private final Map<String, QuoinCache> caches = new ConcurrentHashMap<>();

  /**
   * Creates a manager.
   *
   * @param codec converts the cached values
   * @param ttls returns the time to live of a cache's entries, given its name
   * @param cacheNulls whether null is a value that can be cached
   * @param onCreated receives each new cache
   */
  public QuoinCacheManager(
      Keyspace keyspace,
      Codec<Object> codec,
      Function<String, Duration> ttls,
      boolean cacheNulls,
      Consumer<QuoinCache> onCreated) {
    this.factory =
        name -> {
          QuoinCache cache =
              new QuoinCache(name, keyspace, codec, Expiry.after(ttls.apply(name)), cacheNulls);
          onCreated.accept(cache);
          return cache;
        };
  }

  @Override
  public Cache getCache(String name) {
    QuoinCache cache = caches.get(name);
    return cache != null ? cache : caches.computeIfAbsent(name, factory);
  }

  /** Returns the names of the caches that this process has used. */
  @Override
  public Collection<String> getCacheNames() {
    return Set.copyOf(caches.keySet());
  }
}
