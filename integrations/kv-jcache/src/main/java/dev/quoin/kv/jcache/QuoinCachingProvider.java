package dev.quoin.kv.jcache;

import dev.quoin.kv.Kv;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * The JCache provider, which {@code Caching.getCachingProvider()} finds. Thread-safe.
 *
 * <p>The properties of a cache manager select its store: {@code quoin.endpoints}, {@code
 * quoin.data}, or a {@link Kv} under {@link #KV}. Without any of them, the manager has a temporary
 * store of its own. {@code docs/guides/jcache.md} lists all properties.
 *
 * <p>Managers and Spring contexts with the same directory share the store, with the settings of the
 * first. An unknown {@code quoin.*} name causes a warning, unless it is a system property.
 *
 * <p>A URI that is neither the default one nor that of a {@code .properties} file gives its manager
 * separate caches. A warning names the settings that have no effect, such as values that are not
 * strings, or new settings for a manager that is already open.
 */
public final class QuoinCachingProvider implements CachingProvider {
  /** The property whose value is a {@link Kv} to use. The caller remains its owner. */
  public static final String KV = "quoin.kv";

  static final URI DEFAULT_URI = URI.create("quoin:default");

  /** The property that requests a new manager, which no other caller receives. */
  static final String PRIVATE = "quoin.private-manager";

  /** {@code owner} is null for a shared manager, and unique for a private one. */
  private record Id(URI uri, ClassLoader loader, @Nullable Object owner) {}

  private final Map<Id, QuoinCacheManager> managers = new ConcurrentHashMap<>();

  /** Creates a provider. Called by {@link javax.cache.Caching}. */
  public QuoinCachingProvider() {}

  private Id id(@Nullable URI uri, @Nullable ClassLoader loader) {
    return new Id(
        uri == null ? DEFAULT_URI : uri, loader == null ? getDefaultClassLoader() : loader, null);
  }

  @Override
  public synchronized CacheManager getCacheManager(
      @Nullable URI uri, @Nullable ClassLoader loader, @Nullable Properties properties) {
    Id id = id(uri, loader);
    if (properties != null && Boolean.parseBoolean(properties.getProperty(PRIVATE))) {
      id = new Id(id.uri(), id.loader(), new Object());
    }
    QuoinCacheManager manager = managers.get(id);
    if (manager == null || manager.isClosed()) {
      Settings settings =
          Settings.of(id.uri(), id.loader(), properties == null ? new Properties() : properties);
      manager = new QuoinCacheManager(this, settings);
      managers.put(id, manager);
    } else if (properties != null) {
      manager.settings().warnOfDifferences(properties);
    }
    return manager;
  }

  @Override
  public CacheManager getCacheManager(@Nullable URI uri, @Nullable ClassLoader loader) {
    return getCacheManager(uri, loader, null);
  }

  @Override
  public CacheManager getCacheManager() {
    return getCacheManager(null, null, null);
  }

  @Override
  public ClassLoader getDefaultClassLoader() {
    return getClass().getClassLoader();
  }

  @Override
  public URI getDefaultURI() {
    return DEFAULT_URI;
  }

  @Override
  public Properties getDefaultProperties() {
    return new Properties();
  }

  /** Returns false: values are stored by value, which is not an optional feature. */
  @Override
  public boolean isSupported(OptionalFeature feature) {
    return false;
  }

  void forget(QuoinCacheManager manager) {
    managers.values().remove(manager);
  }

  @Override
  public void close() {
    close(id -> true);
  }

  @Override
  public void close(@Nullable ClassLoader loader) {
    close(id -> id.loader().equals(id(null, loader).loader()));
  }

  @Override
  public void close(@Nullable URI uri, @Nullable ClassLoader loader) {
    close(id -> id(id.uri(), id.loader()).equals(id(uri, loader)));
  }

  private void close(Predicate<Id> selected) {
    managers.forEach((id, manager) -> {
      if (selected.test(id)) {
        manager.close();
      }
    });
  }
}
