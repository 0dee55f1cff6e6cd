package dev.quoin.kv.jcache;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.jcache.Mutations.Mode;
import dev.quoin.kv.opener.SharedLease;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * A cache whose entries are in a Quoin store. Thread-safe.
 *
 * <p>Each operation on one key is atomic across all processes. If the store fails, the operation
 * throws a {@link CacheException} whose cause is the {@link KvException}. An entry processor runs
 * in the calling process, and runs again if another process changes the key meanwhile, unless the
 * cache writes through.
 *
 * <p>In a write-through cache, the key is locked in the store while the writer runs, so the writer
 * is called once per change and in order, and only one process loads a missing key. If the store
 * then rejects the entry, the cache tries to delete the old one.
 *
 * <p>An entry processor that conflicts for the keyspace's timeout logs a warning, and keeps trying.
 * In a read-through cache without a writer, each process loads a missing key once. Beyond 256
 * concurrent calls, {@code loadAll} blocks.
 *
 * <p>With an expiry on access, a read is also a write, unless this process has extended the entry
 * within the last 1% of its lifetime. An entry may therefore expire up to 1% early.
 *
 * <p>A write returns after this process's synchronous listeners have run. To avoid a deadlock, a
 * write made inside a listener, or while holding a lock that a listener needs, may return earlier.
 *
 * <p>Hibernate's entities, collections and natural IDs are misses for a process that maps the
 * entity differently. The cache compares the version of Hibernate, and the properties, types and
 * columns that Hibernate reports for the entity.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class QuoinCache<K, V> implements Cache<K, V> {
  /** The background loads of the process. Further ones run on the caller's thread, to slow it. */
  private static final Semaphore LOADS = new Semaphore(256);

  /** Sixteen values of the largest default size would not fit into one response. */
  private static final int KEYS_PER_READ = 15;

  /** Bounds the memory and the locks of {@link #removeAll()}. */
  private static final int KEYS_PER_REMOVAL = 1_000;

  private final QuoinCacheManager manager;
  private final String name;

  /** Guarded by itself. */
  private final MutableConfiguration<K, V> configuration;

  private final StoredEntries<K, V> entries;
  private final Expiries expiries;
  private final Integration<K, V> integration;
  private final Listeners<K, V> listeners;
  private final Statistics statistics = new Statistics();
  private final Mutations<K, V> mutations;
  private final BulkMutations<K, V> bulk;
  private final ManagementBeans beans = new ManagementBeans(this);
  private final AtomicBoolean closed = new AtomicBoolean();

  QuoinCache(
      QuoinCacheManager manager,
      String name,
      MutableConfiguration<K, V> configuration,
      StoredEntries<K, V> entries,
      SharedLease lease,
      Expiry defaultExpiry) {
    this.manager = manager;
    this.name = name;
    this.configuration = configuration;
    this.entries = entries;
    this.expiries = new Expiries(configuration.getExpiryPolicyFactory().create(), defaultExpiry);
    this.integration = new Integration<>(configuration);
    this.listeners = new Listeners<>(this, entries);
    KeyLocks locks = new KeyLocks(integration.writesThrough() ? lease : null);
    this.mutations = new Mutations<>(entries, expiries, integration, listeners, statistics, locks);
    this.bulk =
        new BulkMutations<>(
            mutations, entries, expiries, integration, listeners, statistics, locks);
  }

  void open() {
    configuration.getCacheEntryListenerConfigurations().forEach(listeners::add);
    enableStatistics(configuration.isStatisticsEnabled());
    enableManagement(configuration.isManagementEnabled());
  }

  List<Class<?>> types() {
    return List.of(configuration.getKeyType(), configuration.getValueType());
  }

  void enableStatistics(boolean enabled) {
    synchronized (configuration) {
      configuration.setStatisticsEnabled(enabled);
      statistics.enable(enabled);
      beans.showStatistics(statistics, enabled);
    }
  }

  void enableManagement(boolean enabled) {
    synchronized (configuration) {
      configuration.setManagementEnabled(enabled);
      beans.showConfiguration(configuration, enabled);
    }
  }

  /** Checks that the cache is open and that no argument is null. */
  private void check(Object... arguments) {
    if (isClosed()) {
      throw new IllegalStateException("Cache " + Escapes.of(name) + " is closed");
    }
    for (Object argument : arguments) {
      Objects.requireNonNull(argument, "an argument of the cache operation is null");
    }
  }

  private List<K> checkKeys(Set<? extends K> keys) {
    check(keys);
    return List.copyOf(keys);
  }

  @Override
  public @Nullable V get(K key) {
    check(key);
    long start = statistics.start();
    StoredEntries.Found<V> found =
        expiries.mayChangeOnAccess()
            ? entries.read(entries.ids(key))
            : entries.readNear(entries.ids(key));
    if (found.value() == null && integration.readsThrough()) {
      return mutations.run(key, Mode.LOADING, Mutation::getValue);
    }
    return accessed(found, start);
  }

  /** Counts a read, applies the expiry for access, and returns the value. */
  private @Nullable V accessed(StoredEntries.Found<V> found, long start) {
    statistics.get(found.value() != null, start);
    if (found.value() == null) {
      return null;
    }
    entries.expire(found, expiries.forAccess());
    return entries.valueOf(found);
  }

  @Override
  public Map<K, V> getAll(Set<? extends K> keys) {
    List<K> all = checkKeys(keys);
    Map<K, V> values = new HashMap<>();
    for (int from = 0; from < all.size(); from += KEYS_PER_READ) {
      long start = statistics.start();
      List<K> some = all.subList(from, Math.min(all.size(), from + KEYS_PER_READ));
      List<StoredEntries.Found<V>> found =
          entries.readAll(some.stream().map(entries::ids).toList());
      for (int i = 0; i < some.size(); i++) {
        V value = accessed(found.get(i), start);
        if (value != null) {
          values.put(some.get(i), value);
        }
      }
    }
    if (integration.readsThrough() && values.size() < all.size()) {
      values.putAll(
          bulk.load(all.stream().filter(key -> !values.containsKey(key)).toList(), false));
    }
    return values;
  }

  @Override
  public boolean containsKey(K key) {
    check(key);
    return entries.readNear(entries.ids(key)).value() != null;
  }

  @Override
  public void loadAll(
      Set<? extends K> keys, boolean replaceExistingValues, @Nullable CompletionListener listener) {
    List<K> all = checkKeys(keys);
    if (!LOADS.tryAcquire()) {
      load(all, replaceExistingValues, listener);
      return;
    }
    Runnable task =
        () -> {
          try {
            load(all, replaceExistingValues, listener);
          } finally {
            LOADS.release();
          }
        };
    try {
      Platform.system().scheduler().execute(task);
    } catch (RuntimeException | Error e) {
      LOADS.release();
      throw e;
    }
  }

  private void load(List<K> keys, boolean replaces, @Nullable CompletionListener listener) {
    try {
      if (integration.hasLoader()) {
        bulk.load(
            keys.stream()
                .filter(key -> replaces || entries.read(entries.ids(key)).value() == null)
                .toList(),
            replaces);
      }
    } catch (RuntimeException e) {
      if (listener == null) {
        Resources.LOG.log(Level.WARNING, "Cannot load entries of cache " + Escapes.of(name), e);
      } else {
        listener.onException(e);
      }
      return;
    }
    if (listener != null) {
      listener.onCompletion();
    }
  }

  @Override
  public void put(K key, V value) {
    check(key, value);
    mutations.put(key, value);
  }

  @Override
  public @Nullable V getAndPut(K key, V value) {
    check(key, value);
    return mutations.run(
        key,
        Mode.READING,
        entry -> {
          V before = entry.peek();
          entry.setValue(value);
          return before;
        });
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> map) {
    check(map);
    List<Entry<? extends K, ? extends V>> all = new ArrayList<>();
    map.forEach((key, value) -> {
      check(key, value);
      if (integration.writesThrough()) {
        // The writer must not get an entry that the cache is going to reject.
        entries.encodeKey(key);
        entries.encodeOrEvict(key, value);
      }
      all.add(
          new QuoinCacheEntry<>(
              configuration.getKeyType().cast(key), configuration.getValueType().cast(value)));
    });
    bulk.putAll(all);
  }

  @Override
  public boolean putIfAbsent(K key, V value) {
    check(key, value);
    return setIf(key, value, Ends.IF_PRESENT, entry -> !entry.exists());
  }

  @Override
  public boolean replace(K key, V oldValue, V newValue) {
    check(key, oldValue, newValue);
    return setIf(key, newValue, Ends.IF_ABSENT, entry -> entry.holds(oldValue));
  }

  @Override
  public boolean replace(K key, V value) {
    check(key, value);
    return setIf(key, value, Ends.IF_ABSENT, Mutation::exists);
  }

  private boolean setIf(K key, V value, Ends ends, Predicate<Mutation<K, V>> condition) {
    return mutations.run(
        key,
        Mode.READING,
        ends,
        entry -> {
          boolean holds = condition.test(entry);
          if (holds) {
            // The caller may rely on being the only one to succeed.
            entry.store(value);
          }
          return holds;
        });
  }

  @Override
  public @Nullable V getAndReplace(K key, V value) {
    check(key, value);
    return mutations.run(
        key,
        Mode.READING,
        Ends.IF_ABSENT,
        entry -> {
          V before = entry.peek();
          if (before != null) {
            entry.setValue(value);
          }
          return before;
        });
  }

  @Override
  public boolean remove(K key) {
    check(key);
    return mutations.remove(key);
  }

  @Override
  public boolean remove(K key, V oldValue) {
    check(key, oldValue);
    return mutations.run(
        key,
        Mode.READING,
        Ends.IF_ABSENT,
        entry -> {
          boolean holds = entry.holds(oldValue);
          if (holds) {
            entry.remove();
          }
          return holds;
        });
  }

  @Override
  public @Nullable V getAndRemove(K key) {
    check(key);
    return mutations.run(
        key,
        Mode.READING,
        Ends.IF_ABSENT,
        entry -> {
          V before = entry.peek();
          entry.remove();
          return before;
        });
  }

  @Override
  public void removeAll(Set<? extends K> keys) {
    bulk.removeAll(checkKeys(keys));
  }

  @Override
  public void removeAll() {
    check();
    Iterator<StoredEntries.Listed<K, V>> all = entries.iterator(entries::delete);
    while (all.hasNext()) {
      Set<K> keys = new HashSet<>();
      while (all.hasNext() && keys.size() < KEYS_PER_REMOVAL) {
        StoredEntries.Listed<K, V> listed = all.next();
        keys.add(listed.key());
        if (!entries.ids(listed.key()).contains(listed.found().id())) {
          // No key leads to this entry, for example because another process had another hash code.
          entries.delete(listed.found().id());
        }
      }
      removeAll(keys);
    }
    entries.awaitDurableScans();
  }

  @Override
  public void clear() {
    check();
    entries.clear();
  }

  @Override
  public <T> T invoke(K key, EntryProcessor<K, V, T> processor, Object... arguments) {
    check(key, processor);
    return process(entries.keyspace(), key, processor, arguments);
  }

  private <T> T process(
      Keyspace target, K key, EntryProcessor<K, V, T> processor, Object[] arguments) {
    return mutations.run(
        target,
        key,
        Mode.READING,
        null,
        entry -> {
          try {
            return processor.process(entry, arguments);
          } catch (RuntimeException e) {
            throw processorFailure(e);
          }
        });
  }

  private static EntryProcessorException processorFailure(RuntimeException e) {
    return e instanceof EntryProcessorException known ? known : new EntryProcessorException(e);
  }

  @Override
  public <T> Map<K, EntryProcessorResult<T>> invokeAll(
      Set<? extends K> keys, EntryProcessor<K, V, T> processor, Object... arguments) {
    check(processor);
    List<K> checked = checkKeys(keys);
    return entries.inBulk(view -> processAll(view, checked, processor, arguments));
  }

  private <T> Map<K, EntryProcessorResult<T>> processAll(
      Keyspace target, List<K> keys, EntryProcessor<K, V, T> processor, Object[] arguments) {
    Map<K, EntryProcessorResult<T>> results = new HashMap<>();
    for (K key : keys) {
      try {
        check();
        T result = process(target, key, processor, arguments);
        if (result != null) {
          results.put(key, () -> result);
        }
      } catch (CacheException e) {
        results.put(
            key,
            () -> {
              throw processorFailure(e);
            });
      }
    }
    return results;
  }

  /** Returns a weakly consistent iterator, which fetches the entries in pages. */
  @Override
  public Iterator<Entry<K, V>> iterator() {
    check();
    Iterator<StoredEntries.Listed<K, V>> all = entries.iterator(outdated -> {});
    return new Iterator<>() {
      private @Nullable K last;

      @Override
      public boolean hasNext() {
        return all.hasNext();
      }

      @Override
      public Entry<K, V> next() {
        long start = statistics.start();
        StoredEntries.Listed<K, V> listed = all.next();
        K key = listed.key();
        last = key;
        return new QuoinCacheEntry<>(key, Objects.requireNonNull(accessed(listed.found(), start)));
      }

      @Override
      public void remove() {
        if (last == null) {
          throw new IllegalStateException("next() must be called before each remove()");
        }
        QuoinCache.this.remove(last);
        last = null;
      }
    };
  }

  /** Returns a copy of the configuration. */
  @Override
  public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
    synchronized (configuration) {
      return Resources.unwrap(new MutableConfiguration<>(configuration), type);
    }
  }

  @Override
  public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
    check(listener);
    synchronized (configuration) {
      configuration.addCacheEntryListenerConfiguration(listener);
      try {
        listeners.add(listener);
      } catch (RuntimeException e) {
        configuration.removeCacheEntryListenerConfiguration(listener);
        throw e;
      }
    }
  }

  @Override
  public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
    check(listener);
    synchronized (configuration) {
      configuration.removeCacheEntryListenerConfiguration(listener);
      listeners.remove(listener);
    }
  }

  EntityShapes shapes() {
    return entries.shapes();
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public CacheManager getCacheManager() {
    return manager;
  }

  /**
   * Closes this cache with its loader, writer, expiry policy and listeners. The entries stay in the
   * store.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      manager.forget(this);
      listeners.close();
      integration.close();
      Resources.closeQuietly(expiries.policy());
      beans.showStatistics(statistics, false);
      beans.showConfiguration(configuration, false);
    }
  }

  @Override
  public boolean isClosed() {
    return closed.get();
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Resources.unwrap(this, type);
  }
}
