package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.cache.autoconfigure.JCachePropertiesCustomizer;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Gives the {@link Kv} bean and JCache's settings to the manager that Spring Boot creates, unless
 * the application has chosen another provider or another store for it.
 */
@AutoConfiguration(after = QuoinAutoConfiguration.class)
@ConditionalOnClass(
    value = JCachePropertiesCustomizer.class,
    name = QuoinJCacheAutoConfiguration.PROVIDER)
@ConditionalOnBean(Kv.class)
@ConditionalOnExpression(
    "'${spring.cache.jcache.config:}'.isEmpty() && {'', '"
        + QuoinJCacheAutoConfiguration.PROVIDER
        + "'}.contains('${spring.cache.jcache.provider:}')")
final class QuoinJCacheAutoConfiguration {
  static final String PROVIDER = "dev.quoin.kv.jcache.QuoinCachingProvider";
  private static final String TRUSTED_CLASSES = "quoin.trusted-classes";

  QuoinJCacheAutoConfiguration() {}

  @Bean
  JCachePropertiesCustomizer quoinJCachePropertiesCustomizer(ApplicationContext context) {
    return settings -> customize(settings, context);
  }

  private static void customize(Properties settings, ApplicationContext context) {
    if (Stream.of("quoin.kv", "quoin.endpoints", "quoin.data").anyMatch(settings::containsKey)) {
      return;
    }
    Keyspaces keyspaces = Keyspaces.of(context.getBean(Kv.class), context.getEnvironment());
    settings.put("quoin.kv", keyspaces.kv());
    settings.putIfAbsent(
        "quoin.connect-at-startup", Boolean.toString(keyspaces.isUsableAtStartup()));
    // Hibernate and other contexts ask for the same URI, and must not get this store with it.
    settings.setProperty("quoin.private-manager", "true");
    Binder binder = Binder.get(context.getEnvironment());
    for (String name : ExtraProperties.JCACHE) {
      binder.bind(name, String.class).ifBound(value -> settings.putIfAbsent(name, value));
    }
    List<String> trusted = Codecs.serializable(context, context.getBean(QuoinProperties.class));
    String own = settings.getProperty(TRUSTED_CLASSES, "");
    if (!own.isBlank()) {
      trusted.add(0, own);
    }
    settings.setProperty(TRUSTED_CLASSES, String.join(",", trusted));
  }
}
