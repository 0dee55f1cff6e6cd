package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import dev.quoin.kv.opener.StoreOpener;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/** Warns of the {@code quoin.*} properties that none of the application's beans uses. */
final class UnusedProperties implements SmartInitializingSingleton {
  private static final List<String> CONNECTION =
      List.of("quoin.ssl.bundle", QuoinBreakers.PROPERTY);
  private static final List<String> STORE =
      List.of("quoin.data", "quoin.endpoints", "quoin.member", "quoin.engine-settings");

  private final ConfigurableListableBeanFactory beans;
  private final Binder binder;

  UnusedProperties(ConfigurableApplicationContext context) {
    this.beans = context.getBeanFactory();
    this.binder = Binder.get(context.getEnvironment());
  }

  @Override
  public void afterSingletonsInstantiated() {
    checkStore();
    checkServing();
    checkCaches();
    checkBean("sessionRepository", "quoin.session.keyspace");
    checkBean("lockRegistry", "quoin.lock.lease");
    checkBean("lockProvider", "quoin.lock.shedlock-keyspace");
  }

  private void checkStore() {
    if (!provides("quoinStore")) {
      if (!ownStoreReadsProperties()) {
        warn(
            "the application defines its own Kv bean; they apply only if that bean reads them",
            Stream.of(STORE, StoreOpener.SETTINGS, CONNECTION).flatMap(Collection::stream));
      }
    } else if (isEmbedded()) {
      warn(
          "quoin.data selects an embedded store",
          Stream.concat(StoreOpener.CLIENT_SETTINGS.stream(), CONNECTION.stream()));
    } else {
      warn("the store is not embedded", Stream.of("quoin.engine-settings"));
    }
  }

  private boolean isEmbedded() {
    return isSet("quoin.data")
        && beans.getBeanNamesForType(QuoinConnectionDetails.class).length == 0;
  }

  private void checkServing() {
    if (!isSet("quoin.serve.enabled")) {
      warn("quoin.serve.enabled is not set", Stream.of("quoin.serve.settings"));
    } else if (binder.bind("quoin.serve.enabled", Boolean.class).get()
        && !(provides("quoinStore") && isEmbedded())) {
      warn("it has not opened an embedded store", Stream.of(ServeProperties.PREFIX));
    }
  }

  private boolean ownStoreReadsProperties() {
    return Stream.of(beans.getBeanNamesForType(Kv.class))
        .flatMap(name -> Stream.of(beans.getDependenciesForBean(name)))
        .anyMatch(List.of(beans.getBeanNamesForType(QuoinProperties.class))::contains);
  }

  private void checkCaches() {
    if (provides("quoinCacheCapacity")) {
      if (!isSet("quoin.cache.near-max-staleness")) {
        warn(
            "quoin.cache.near-max-staleness is not set", Stream.of("quoin.cache.near-max-entries"));
      }
      return;
    }
    warn(
        "it does not provide the CacheManager; that needs @EnableCaching, quoin.cache.enabled, no spring.cache.type and no other manager",
        Stream.of("quoin.cache"));
    if (!beans.containsBean("jCacheCacheManager")
        || !beans.containsBean("quoinJCachePropertiesCustomizer")) {
      // A system property applies to every JCache manager.
      warn(
          "it does not configure a JCache manager; that needs kv-jcache, spring.cache.type=jcache and no spring.cache.jcache.config",
          ExtraProperties.JCACHE.stream().filter(name -> System.getProperty(name) == null));
    }
  }

  private void checkBean(String bean, String property) {
    if (!provides(bean)) {
      warn("it does not provide the bean " + bean, Stream.of(property));
    }
  }

  /** Goes by the bean's definition, because its interface may be missing and the bean lazy. */
  private boolean provides(String bean) {
    return beans.containsBeanDefinition(bean)
        && beans
            .getMergedBeanDefinition(bean)
            .getResolvableType()
            .toClass()
            .getName()
            .startsWith(getClass().getPackageName());
  }

  private boolean isSet(String name) {
    return given(name).findAny().isPresent();
  }

  /** Returns the name if it has a value, or else those below it that have one. */
  private Stream<String> given(String name) {
    var value = binder.bind(name, String.class);
    if (value.isBound()) {
      return value.get().isBlank() ? Stream.empty() : Stream.of(name);
    }
    return binder
        .bind(name, Bindable.mapOf(String.class, String.class))
        .orElse(Map.of())
        .entrySet()
        .stream()
        .filter(each -> !each.getValue().isBlank())
        .map(each -> name + "." + each.getKey());
  }

  private void warn(String cause, Stream<String> candidates) {
    List<String> names =
        candidates
            .flatMap(this::given)
            .filter(name -> !name.equals("quoin.cache.enabled"))
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      System.getLogger(UnusedProperties.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Quoin's starter ignores %s, because %s.".formatted(String.join(", ", names), cause));
    }
  }
}
