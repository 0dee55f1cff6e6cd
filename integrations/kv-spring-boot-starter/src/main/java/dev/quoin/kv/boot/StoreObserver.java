package dev.quoin.kv.boot;

import dev.quoin.kv.boot.cache.QuoinCache;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.core.EmbeddedKv;

/** Instruments the store. It keeps Micrometer, which is optional, out of {@link StoreFactory}. */
interface StoreObserver {
  StoreObserver NONE = new StoreObserver() {};

  default void configure(KvClientBuilder client) {}

  /** Observes an embedded store until the returned action runs. */
  default Runnable opened(EmbeddedKv store) {
    return () -> {};
  }

  default void created(QuoinCache cache) {}

  /** Called with the {@code NearCache} of the caches, whose module is optional. */
  default void createdNear(Object nearCache) {}
}
