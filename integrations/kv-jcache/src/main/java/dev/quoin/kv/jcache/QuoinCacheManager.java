package dev.quoin.kv.jcache;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.opener.Capacities;
import dev.quoin.kv.opener.CapacityRestorer;
import dev.quoin.kv.opener.SharedLease;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * The caches of one URI and class loader. Thread-safe.
 *
 * <p>The configuration of a cache exists only in this process, and its entries in the store. Every
 * process therefore creates the cache, and finds the entries that other processes have put into it.
 */
public final class QuoinCacheManager implements CacheManager {
  /** How long the keys of a crashed process stay locked in a write-through cache. */
  private static final Duration LEASE_TIME = Duration.ofSeconds(10);

  private final QuoinCachingProvider provider;
  private final Settings settings;
  private final BoundedCaches bounded;
  private final NearCaches near;
  private final Stores.Store store;
  private final SharedLease lease;
  private final CapacityRestorer restorer;
  private final Map<String, QuoinCache<?, ?>> caches = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final EntityShapes.Shared shapes = new EntityShapes.Shared();

  QuoinCacheManager(QuoinCachingProvider provider, Settings settings) {
    this.provider = provider;
    this.settings = settings;
    this.bounded = BoundedCaches.of(settings);
    this.near = new NearCaches(settings);
    this.store = Stores.open(settings);
    Kv kv = store.kv();
    this.lease = new SharedLease(() -> Leases.unsynced(kv, LEASE_TIME));
    this.restorer = new CapacityRestorer(store.kv(), bounded.keyspace());
    if (settings.connectsAtStartup()) {
      prepareCapacities();
    } else {
      new BackgroundTask(
              Platform.system().scheduler(), Duration.ZERO, this::prepareOnceReachable, e -> {})
          .request();
    }
  }

  /** Throws while the store does not answer, which makes the background task try again. */
  private void prepareOnceReachable() {
    try {
      var _ = store.kv().capacity(settings.keyspace());
    } catch (KvException e) {
      if (e.code() == ErrorCode.CLOSED || closed.get()) {
        return;
      } else if (Capacities.isTransient(e)) {
        throw e;
      }
      // The calls below report any other failure that matters.
    }
    prepareCapacities();
  }

  private void prepareCapacities() {
    bounded.prepare(store.kv(), restorer);
    if (Capacities.isBounded(store.kv(), settings.keyspace())) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "The keyspace %s has a capacity, so any cache can lose entries, including state and Hibernate's timestamps. Remove it with 'kv keyspace capacity', and set %s instead."
              .formatted(settings.keyspace(), BoundedCaches.NAMES));
    }
  }

  @Override
  public CachingProvider getCachingProvider() {
    return provider;
  }

  @Override
  public URI getURI() {
    return settings.uri();
  }

  @Override
  public ClassLoader getClassLoader() {
    return settings.loader();
  }

  @Override
  public Properties getProperties() {
    return settings.given();
  }

  Settings settings() {
    return settings;
  }

  @Override
  public synchronized <K, V, C extends Configuration<K, V>> Cache<K, V> createCache(
      String name, C configuration) {
    Objects.requireNonNull(configuration, "configuration");
    if (find(name) != null) {
      throw new CacheException("A cache named " + Escapes.of(name) + " already exists");
    } else if (!configuration.isStoreByValue()) {
      throw new UnsupportedOperationException("Quoin stores caches by value, not by reference");
    }
    MutableConfiguration<K, V> copy =
        configuration instanceof CompleteConfiguration<?, ?>
            ? new MutableConfiguration<>((CompleteConfiguration<K, V>) configuration)
            : new MutableConfiguration<K, V>()
                .setTypes(configuration.getKeyType(), configuration.getValueType());
    QuoinCache<K, V> cache =
        new QuoinCache<>(
            this,
            name,
            copy,
            entries(name, copy.getKeyType(), copy.getValueType()),
            lease,
            settings.defaultExpiry());
    try {
      cache.open();
    } catch (RuntimeException e) {
      cache.close();
      throw e;
    }
    caches.put(name, cache);
    return cache;
  }

  private synchronized <K, V> StoredEntries<K, V> entries(
      String name, Class<K> keyType, Class<V> valueType) {
    String where = bounded.contains(name) ? bounded.keyspace() : settings.keyspace();
    Keyspace keyspace = StoredEntries.call(() -> store.kv().keyspace(where));
    // Spring and Hibernate create their caches without types.
    boolean holdsState =
        !bounded.contains(name) && (keyType != Object.class || valueType != Object.class);
    SerializationCodec codec = settings.codec(keyType, valueType, holdsState);
    return new StoredEntries<>(
        keyspace,
        near.reader(name, keyspace),
        settings.namespace(),
        name,
        codec,
        new HibernateEntries(name, codec, new EntityShapes(shapes)),
        holdsState,
        keyType,
        valueType);
  }

  private @Nullable QuoinCache<?, ?> find(String name) {
    checkOpen();
    return caches.get(Objects.requireNonNull(name, "name"));
  }

  private void checkOpen() {
    if (isClosed()) {
      throw new IllegalStateException("The cache manager " + getURI() + " is closed");
    }
  }

  @Override
  public <K, V> @Nullable Cache<K, V> getCache(String name, Class<K> keyType, Class<V> valueType) {
    QuoinCache<?, ?> cache = find(name);
    List<Class<?>> requested = List.of(keyType, valueType);
    if (cache != null && !cache.types().equals(requested)) {
      throw new ClassCastException(
          "Cache %s has the types %s, not %s"
              .formatted(Escapes.of(name), cache.types(), requested));
    }
    return getCache(name);
  }

  @Override
  @SuppressWarnings("unchecked") // The specification leaves the types to the caller.
  public <K, V> @Nullable Cache<K, V> getCache(String name) {
    return (Cache<K, V>) find(name);
  }

  @Override
  public Iterable<String> getCacheNames() {
    checkOpen();
    return Collections.unmodifiableSet(new TreeSet<>(caches.keySet()));
  }

  /** Deletes the entries of a cache, for every process that uses it, and closes the cache. */
  @Override
  public void destroyCache(String name) {
    QuoinCache<?, ?> cache = find(name);
    entries(name, Object.class, Object.class).clear();
    if (cache != null) {
      cache.close();
    }
  }

  @Override
  public void enableManagement(String name, boolean enabled) {
    QuoinCache<?, ?> cache = find(name);
    if (cache != null) {
      cache.enableManagement(enabled);
    }
  }

  @Override
  public void enableStatistics(String name, boolean enabled) {
    QuoinCache<?, ?> cache = find(name);
    if (cache != null) {
      cache.enableStatistics(enabled);
    }
  }

  void forget(QuoinCache<?, ?> cache) {
    caches.remove(cache.getName(), cache);
  }

  /** Closes the caches, and the store if this manager opened it. The entries stay in the store. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      provider.forget(this);
      caches.values().forEach(Resources::closeQuietly);
      near.close();
      restorer.close();
      Resources.closeQuietly(lease);
      Resources.closeQuietly((AutoCloseable) store.release()::run);
    }
  }

  @Override
  public boolean isClosed() {
    return closed.get();
  }

  /** Returns this manager, or the {@link Kv} that stores its caches. */
  @Override
  public <T> T unwrap(Class<T> type) {
    return Resources.unwrap(type.isInstance(this) ? this : store.kv(), type);
  }
}
