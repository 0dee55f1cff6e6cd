package dev.quoin.kv.boot;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.cache.QuoinCacheManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Provides a {@link CacheManager} if caching is enabled and {@code spring.cache.type} is not set. A
 * {@code Codec<Object>} bean named {@code quoinCacheCodec} replaces Java serialization.
 *
 * <p>Unless the application sets {@code quoin.cache.max-entries} or {@code quoin.cache.max-bytes},
 * the starter keeps a capacity that the caches' keyspace already has. If the keyspace has none, the
 * starter applies the defaults, unless that could evict existing data. It only warns if the
 * keyspace holds data other than caches, or is already above 90% of a default limit.
 */
@AutoConfiguration(
    after = QuoinAutoConfiguration.class,
    beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnBean({CacheAspectSupport.class, Kv.class})
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@ConditionalOnProperty(name = "quoin.cache.enabled", matchIfMissing = true)
@ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
public final class QuoinCacheAutoConfiguration {
  private static final String NEAR_CACHE = "dev.quoin.kv.nearcache.NearCache";
  private static final String TRANSACTIONS =
      "org.springframework.transaction.support.TransactionSynchronizationManager";

  QuoinCacheAutoConfiguration() {}

  @Bean
  CacheCapacity quoinCacheCapacity(Kv kv, QuoinProperties properties, Environment environment) {
    return new CacheCapacity(kv, properties, CacheProperties.of(environment).capacity());
  }

  @Bean
  QuoinCacheManager cacheManager(
      Kv kv,
      CacheCapacity capacity,
      QuoinProperties properties,
      @Qualifier("quoinCacheCodec") ObjectProvider<Codec<Object>> codec,
      ObjectProvider<StoreObserver> observer,
      ApplicationContext context) {
    QuoinProperties.Caches settings = properties.cache();
    CacheProperties more = CacheProperties.of(context.getEnvironment());
    if (more.transactionAware() && !ClassUtils.isPresent(TRANSACTIONS, context.getClassLoader())) {
      throw new StartupException(
          "quoin.cache.transaction-aware is set, but the application has no Spring transactions.",
          "Add org.springframework:spring-tx, or remove the property.",
          null);
    }
    if (more.nearMaxStaleness() != null
        && !ClassUtils.isPresent(NEAR_CACHE, context.getClassLoader())) {
      throw new StartupException(
          "quoin.cache.near-max-staleness is set, but the application has no near cache.",
          "Add dev.quoin:kv-near-cache, or remove the property.",
          null);
    }
    OtherCacheProviders.warnIfConfigured(context);
    Keyspaces keyspaces = Keyspaces.of(kv, context.getEnvironment());
    Keyspace keyspace = keyspaces.spread("quoin.cache.keyspace", settings.keyspace());
    capacity.start(keyspaces.isUsableAtStartup());
    StoreObserver metrics = observer.getIfAvailable(() -> StoreObserver.NONE);
    QuoinCacheManager manager =
        new QuoinCacheManager(
            keyspace,
            codec(codec.getIfAvailable(), more.format(), properties, context),
            settings::ttlOf,
            settings.cacheNulls(),
            cache -> {
              capacity.request();
              metrics.created(cache);
            },
            more.options(
                keyspace.timeout(), MemberProperties.of(context.getEnvironment()).isSet()));
    manager.nearCache().ifPresent(metrics::createdNear);
    // Actuator lists and clears only the caches that exist, and their entries outlive a restart.
    Binder.get(context.getEnvironment())
        .bind("spring.cache.cache-names", Bindable.listOf(String.class))
        .ifBound(names -> names.forEach(manager::getCache));
    settings.ttls().keySet().forEach(manager::getCache);
    return manager;
  }

  private static Codec<Object> codec(
      @Nullable Codec<Object> own,
      CacheProperties.Format format,
      QuoinProperties properties,
      ApplicationContext context) {
    if (format == CacheProperties.Format.JAVA) {
      return own != null
          ? own
          : Codecs.serialization(context, properties).rejectingChangedClasses();
    } else if (own != null) {
      throw new StartupException(
          "Both quoin.cache.format and the bean quoinCacheCodec select a format.",
          "Remove one of them.",
          null);
    }
    return Codecs.json(context, properties);
  }
}
