package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Gives the {@link Kv} bean and JCache's settings to the manager that Spring Boot creates, unless
 * the application has chosen another provider or another store for it.
 */
@AutoConfiguration(after = QuoinAutoConfiguration.class)
@ConditionalOnClass(name = QuoinJCacheAutoConfiguration.PROVIDER)
@ConditionalOnBean(Kv.class)
@ConditionalOnExpression(
    "'${spring.cache.jcache.config:}'.isEmpty() && {'', '"
        + QuoinJCacheAutoConfiguration.PROVIDER
        + "'}.contains('${spring.cache.jcache.provider:}')")
@Import(QuoinJCacheAutoConfiguration.Registrar.class)
final class QuoinJCacheAutoConfiguration {
  static final String PROVIDER = "dev.quoin.kv.jcache.QuoinCachingProvider";
  private static final String TRUSTED_CLASSES = "quoin.trusted-classes";

  /** The same interface in Spring Boot 3 and 4, which is why a proxy implements it. */
  private static final List<String> CUSTOMIZERS =
      List.of(
          "org.springframework.boot.autoconfigure.cache.JCachePropertiesCustomizer",
          "org.springframework.boot.cache.autoconfigure.JCachePropertiesCustomizer");

  QuoinJCacheAutoConfiguration() {}

  static final class Registrar implements ImportBeanDefinitionRegistrar {
    private final ClassLoader loader;

    Registrar(ClassLoader loader) {
      this.loader = loader;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata source, BeanDefinitionRegistry beans) {
      CUSTOMIZERS.stream()
          .filter(name -> ClassUtils.isPresent(name, loader))
          .findFirst()
          .ifPresent(
              name -> {
                Class<?> type = ClassUtils.resolveClassName(name, loader);
                RootBeanDefinition bean = new RootBeanDefinition(Customizer.class);
                bean.getConstructorArgumentValues().addIndexedArgumentValue(0, type);
                bean.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
                bean.setAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE, type);
                beans.registerBeanDefinition("quoinJCachePropertiesCustomizer", bean);
              });
    }
  }

  static final class Customizer implements FactoryBean<Object> {
    private final Class<?> type;
    private final ApplicationContext context;

    Customizer(Class<?> type, ApplicationContext context) {
      this.type = type;
      this.context = context;
    }

    @Override
    public Class<?> getObjectType() {
      return type;
    }

    @Override
    public Object getObject() {
      return Proxy.newProxyInstance(
          type.getClassLoader(),
          new Class<?>[] {type},
          (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
              return method.invoke(this, arguments);
            }
            customize((Properties) arguments[0]);
            return null;
          });
    }

    private void customize(Properties settings) {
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
}
