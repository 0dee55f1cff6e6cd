package dev.quoin.kv.boot;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Finds the configuration of the cache providers that Quoin's cache manager displaces. */
final class OtherCacheProviders {
  private static final List<String> PROVIDERS =
      List.of("caffeine", "couchbase", "infinispan", "jcache", "redis");

  private static final List<String> BEAN_TYPES =
      List.of(
          "com.github.benmanes.caffeine.cache.Caffeine",
          "com.github.benmanes.caffeine.cache.CaffeineSpec",
          "com.github.benmanes.caffeine.cache.CacheLoader",
          "org.springframework.cache.Cache",
          "org.springframework.data.redis.cache.RedisCacheConfiguration",
          "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer",
          "org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer",
          "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer");

  private OtherCacheProviders() {}

  /** Logs the properties and beans that have no effect. */
  static void warnIfConfigured(ApplicationContext context) {
    List<String> ignored = new ArrayList<>();
    Binder binder = Binder.get(context.getEnvironment());
    for (String provider : PROVIDERS) {
      String prefix = "spring.cache." + provider;
      binder
          .bind(prefix, Bindable.mapOf(String.class, String.class))
          .ifBound(found -> found.keySet().forEach(name -> ignored.add(prefix + "." + name)));
    }
    for (String name : ExtraProperties.JCACHE) {
      // As a system property, it applies to every JCache manager.
      if (System.getProperty(name) == null && binder.bind(name, String.class).isBound()) {
        ignored.add(name);
      }
    }
    ClassLoader loader = context.getClassLoader();
    for (String type : BEAN_TYPES) {
      if (ClassUtils.isPresent(type, loader)) {
        for (String bean :
            context.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false)) {
          ignored.add("the bean " + bean);
        }
      }
    }
    if (!ignored.isEmpty()) {
      System.getLogger(QuoinCacheAutoConfiguration.class.getName())
          .log(
              Level.WARNING,
              "Quoin provides the CacheManager, which ignores "
                  + String.join(", ", ignored)
                  + ". To keep another provider, set spring.cache.type or quoin.cache.enabled=false. Otherwise use quoin.cache.ttl and the other quoin.cache properties.");
    }
  }
}
