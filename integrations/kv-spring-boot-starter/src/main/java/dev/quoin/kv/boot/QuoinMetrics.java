package dev.quoin.kv.boot;

import dev.quoin.kv.boot.cache.QuoinCache;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.KvClientMetrics;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedKvMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the store and the caches. They are collected in a registry of their own, so that
 * the store does not depend on the application's registry, which may depend on the store.
 */
final class QuoinMetrics implements StoreObserver, MeterBinder {
  private final CompositeMeterRegistry meters = new CompositeMeterRegistry();

  /**
   * The application's registries. Micrometer warns if one is added to a composite that has meters,
   * as it has once the store is open. This one stays empty, and its parent finds its members.
   */
  private final CompositeMeterRegistry targets = new CompositeMeterRegistry();

  QuoinMetrics() {
    meters.add(targets);
  }

  MeterRegistry meters() {
    return meters;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    targets.add(registry);
  }

  @Override
  public void configure(KvClientBuilder client) {
    client.listener(KvClientMetrics.in(meters));
  }

  @Override
  public Runnable opened(EmbeddedKv store) {
    return EmbeddedKvMetrics.observe(store, "kv", meters)::close;
  }

  @Override
  public void createdNear(Object nearCache) {
    NearMetrics.bind(nearCache, meters);
  }

  @Override
  public void created(QuoinCache cache) {
    FunctionCounter.builder("quoin.cache.gets", cache, counted -> (double) counted.hits())
        .tags("cache", cache.getName(), "result", "hit")
        .register(meters);
    FunctionCounter.builder("quoin.cache.gets", cache, counted -> (double) counted.misses())
        .tags("cache", cache.getName(), "result", "miss")
        .register(meters);
    FunctionCounter.builder("quoin.cache.failures", cache, counted -> (double) counted.failures())
        .tags("cache", cache.getName())
        .register(meters);
    new StandardMeters(cache).bindTo(meters);
  }

  /** The meters that Spring Boot registers for other providers, with the same tags. */
  private static final class StandardMeters extends CacheMeterBinder<QuoinCache> {
    private final QuoinCache cache;

    StandardMeters(QuoinCache cache) {
      super(
          cache,
          cache.getName(),
          Tags.of("cache.manager", "cacheManager", "name", cache.getName()));
      this.cache = cache;
    }

    /** Counting the entries would scan the cache. */
    @Override
    protected @Nullable Long size() {
      return null;
    }

    @Override
    protected long hitCount() {
      return cache.hits();
    }

    @Override
    protected Long missCount() {
      return cache.misses();
    }

    @Override
    protected @Nullable Long evictionCount() {
      return null;
    }

    @Override
    protected long putCount() {
      return cache.puts();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
      FunctionCounter.builder("cache.removals", cache, counted -> (double) counted.removals())
          .tags(getTagsWithCacheName())
          .register(registry);
    }
  }
}
