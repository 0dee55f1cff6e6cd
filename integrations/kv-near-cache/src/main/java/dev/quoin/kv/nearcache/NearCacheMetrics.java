package dev.quoin.kv.nearcache;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import java.util.function.ToLongFunction;

/**
 * Publishes a {@link NearCache} as Micrometer's standard cache meters, such as {@code cache.gets}
 * and {@code cache.size}. Call {@link #bindTo} with a registry.
 */
public final class NearCacheMetrics extends CacheMeterBinder<NearCache<?, ?>> {
  /** Creates the meters of a cache, whose name becomes the tag {@code cache}. */
  public NearCacheMetrics(NearCache<?, ?> cache, String name, Iterable<Tag> tags) {
    super(cache, name, tags);
  }

  private long read(ToLongFunction<NearCache<?, ?>> value) {
    NearCache<?, ?> cache = getCache();
    return cache == null ? 0 : value.applyAsLong(cache);
  }

  @Override
  protected Long size() {
    return read(NearCache::size);
  }

  @Override
  protected long hitCount() {
    return read(NearCache::hits);
  }

  @Override
  protected Long missCount() {
    return read(NearCache::misses);
  }

  @Override
  protected Long evictionCount() {
    return read(cache -> cache.slots().evictions());
  }

  @Override
  protected long putCount() {
    return read(cache -> cache.slots().fills());
  }

  @Override
  protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}
}
