package dev.quoin.kv.boot;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.cache.QuoinCacheManager;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Provides a {@link CacheManager} if caching is enabled and {@code spring.cache.type} is not set. A
 * {@code Codec<Object>} bean named {@code quoinCacheCodec} replaces Java serialization.
 */
@AutoConfiguration(
    after = QuoinAutoConfiguration.class,
    beforeName = {
      "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
      "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
    })
@ConditionalOnBean({CacheAspectSupport.class, Kv.class})
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@ConditionalOnProperty(name = "quoin.cache.enabled", matchIfMissing = true)
@ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
public final class QuoinCacheAutoConfiguration {
  QuoinCacheAutoConfiguration() {}

  @Bean
  QuoinCacheManager cacheManager(
      Kv kv,
      QuoinProperties properties,
      @Qualifier("quoinCacheCodec") ObjectProvider<Codec<Object>> codec,
      ObjectProvider<StoreObserver> observer,
      ApplicationContext context) {
    QuoinProperties.Caches settings = properties.cache();
    return new QuoinCacheManager(
        Keyspaces.spread(kv, properties, "quoin.cache.keyspace", settings.keyspace()),
        codec.getIfAvailable(() -> Keyspaces.serialization(context, properties)),
        settings::ttlOf,
        settings.cacheNulls(),
        observer.getIfAvailable(() -> StoreObserver.NONE)::created);
  }
}
