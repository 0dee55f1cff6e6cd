package dev.quoin.kv.boot;

import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.nearcache.NearCacheMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * The metrics of the near cache. Loaded only if Micrometer and {@code kv-near-cache} are present.
 */
final class NearMetrics {
  private NearMetrics() {}

  static void bind(Object nearCache, MeterRegistry registry) {
    // Prometheus needs the same tags on all meters of a name, so these are those of Spring's
    // caches.
    Tags tags = Tags.of("cache.manager", "quoinNearCache", "name", "quoin-near");
    new NearCacheMetrics((NearCache<?, ?>) nearCache, "quoin-near", tags).bindTo(registry);
  }
}
