package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.codec.ObjectKeys;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/**
 * A cache whose entries expire a fixed time after they were written. Thread-safe.
 *
 * <p>A key in the store is the cache's name, a zero byte and the entry's key, both mapped by {@link
 * ObjectKeys}. A value is empty for null, and otherwise the byte 1 followed by the codec's output.
 * A value that cannot be decoded, for example because its class has changed, counts as a miss.
 */
public final class QuoinCache extends AbstractValueAdaptingCache {
  private static final Logger LOG = System.getLogger(QuoinCache.class.getName());
  private static final Bytes VALUE = Bytes.copyOf(new byte[] {1});

  private final String name;
  private final Keyspace keyspace;
  private final Codec<Object> codec;
  private final Expiry expiry;
  private final Bytes prefix;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * The loads in flight in this process, which other callers with the same key wait for. A write or
   * an eviction removes the load of its key, whose result is then neither stored nor given to later
   * callers.
   */
  private final Map<Bytes, Load> loads = new ConcurrentHashMap<>();

  /** The thread is the one that runs a blocking loader, and null for an asynchronous one. */
  private record Load(CompletableFuture<@Nullable Object> result, @Nullable Thread thread) {}

  QuoinCache(
      String name, Keyspace keyspace, Codec<Object> codec, Expiry expiry, boolean cacheNulls) {
    super(cacheNulls);
    this.name = name;
    this.keyspace = keyspace;
    this.codec = codec;
    this.expiry = expiry;
    this.prefix = KeyRange.after(ObjectKeys.of(name));
  }

  @Override
  public String getName() {
    return name;
  }

  /** Returns the keyspace that this cache shares with the others of its manager. */
  @Override
  public Keyspace getNativeCache() {
    return keyspace;
  }

  /** Returns how many reads by this process have found a value. */
  public long hits() {
    return hits.sum();
  }

  /** Returns how many reads by this process have found none. */
  public long misses() {
    return misses.sum();
  }

  private Bytes id(Object key) {
    return prefix.concat(ObjectKeys.of(key));
  }

  private Bytes encode(@Nullable Object value) {
    Object stored = toStoreValue(value);
    return stored instanceof NullValue ? Bytes.EMPTY : VALUE.concat(codec.encode(stored));
  }

  /** Returns the value of an entry, {@link NullValue} for a cached null, or null for a miss. */
  private @Nullable Object decode(Optional<Entry> entry) {
    if (entry.isEmpty()) {
      return null;
    }
    Bytes bytes = entry.get().value();
    if (bytes.isEmpty()) {
      return isAllowNullValues() ? NullValue.INSTANCE : null;
    }
    try {
      return codec.decode(bytes.slice(1, bytes.length()));
    } catch (RuntimeException e) {
      LOG.log(
          hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARNING,
          "Cannot decode a value in cache " + name + ", so it counts as a miss",
          e);
      return null;
    }
  }

  private @Nullable Object count(@Nullable Object found) {
    (found == null ? misses : hits).increment();
    return found;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    return count(decode(keyspace.get(id(key))));
  }

  /** Runs the loader once per key in this process. Other processes may run theirs meanwhile. */
  @Override
  @SuppressWarnings("unchecked") // The caller knows the type of its values.
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    Bytes id = id(key);
    Object found = count(decode(keyspace.get(id)));
    if (found != null) {
      return (T) fromStoreValue(found);
    }
    Load own = new Load(new CompletableFuture<>(), Thread.currentThread());
    Load running = loads.putIfAbsent(id, own);
    if (running != null) {
      return (T) await(running, key, loader);
    }
    try {
      Object value = load(id, own, key, loader);
      own.result().complete(value);
      return (T) value;
    } catch (RuntimeException | Error e) {
      own.result().completeExceptionally(e);
      throw e;
    } finally {
      loads.remove(id, own);
    }
  }

  private @Nullable Object load(Bytes id, Load own, Object key, Callable<?> loader) {
    // Another thread may have finished its load since the miss.
    Optional<Entry> entry = keyspace.get(id);
    Object found = decode(entry);
    if (found != null) {
      return fromStoreValue(found);
    }
    Object value;
    try {
      value = loader.call();
    } catch (Exception e) {
      throw new ValueRetrievalException(key, loader, e);
    }
    if (own.equals(loads.get(id))) {
      var unused = replace(id, entry, encode(value));
    }
    return value;
  }

  /** Writes a value unless the key has changed since it was read, and returns whether it did. */
  private boolean replace(Bytes id, Optional<Entry> read, Bytes value) {
    return (read.isEmpty()
            ? keyspace.putIfAbsent(id, value, expiry)
            : keyspace.compareAndSet(id, read.get().version(), value, expiry))
        .isPresent();
  }

  private CompletableFuture<Optional<Version>> replaceAsync(
      Bytes id, Optional<Entry> read, Bytes value) {
    return read.isEmpty()
        ? keyspace.async().putIfAbsent(id, value, expiry)
        : keyspace.async().compareAndSet(id, read.get().version(), value, expiry);
  }

  private @Nullable Object await(Load running, Object key, Callable<?> loader) {
    if (Thread.currentThread().equals(running.thread())) {
      throw new IllegalStateException(
          "The loader of key %s in cache %s loads that key again".formatted(key, name));
    }
    try {
      return running.result().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ValueRetrievalException failure
          ? failure
          : new ValueRetrievalException(key, loader, e.getCause());
    }
  }

  @Override
  public CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
    return keyspace.async().get(id(key)).thenApply(entry -> toValueWrapper(count(decode(entry))));
  }

  @Override
  @SuppressWarnings("unchecked") // The caller knows the type of its values.
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    Bytes id = id(key);
    Load own = new Load(new CompletableFuture<>(), null);
    // Only a miss may share a result: a read that began earlier could be stale.
    return (CompletableFuture<T>)
        keyspace
            .async()
            .get(id)
            .<@Nullable Object>thenCompose(
                entry -> {
                  Object found = count(decode(entry));
                  if (found != null) {
                    return CompletableFuture.completedFuture(fromStoreValue(found));
                  }
                  Load running = loads.putIfAbsent(id, own);
                  if (running != null) {
                    return running.result();
                  }
                  var unused =
                      loadAsync(id, own, loader)
                          .whenComplete(
                              (value, failure) -> {
                                loads.remove(id, own);
                                if (failure == null) {
                                  own.result().complete(value);
                                } else {
                                  own.result().completeExceptionally(failure);
                                }
                              });
                  return own.result();
                });
  }

  private <T> CompletableFuture<@Nullable Object> loadAsync(
      Bytes id, Load own, Supplier<CompletableFuture<T>> loader) {
    return CompletableFuture.completedFuture(id)
        .thenCompose(keyspace.async()::get)
        .thenCompose(
            entry -> {
              Object found = decode(entry);
              return found != null
                  ? CompletableFuture.<@Nullable Object>completedFuture(fromStoreValue(found))
                  : loader
                      .get()
                      .thenCompose(
                          value ->
                              own.equals(loads.get(id))
                                  ? replaceAsync(id, entry, encode(value))
                                      .<@Nullable Object>thenApply(version -> value)
                                  : CompletableFuture.<@Nullable Object>completedFuture(value));
            });
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    Bytes id = id(key);
    loads.remove(id);
    keyspace.put(id, encode(value), PutOptions.ALWAYS.expires(expiry));
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    Bytes id = id(key);
    Bytes encoded = encode(value);
    while (true) {
      Optional<Entry> entry = keyspace.get(id);
      Object found = decode(entry);
      if (found != null) {
        return toValueWrapper(found);
      }
      if (replace(id, entry, encoded)) {
        return null;
      }
    }
  }

  @Override
  public void evict(Object key) {
    evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    Bytes id = id(key);
    loads.remove(id);
    return keyspace.delete(id);
  }

  @Override
  public void clear() {
    invalidate();
  }

  @Override
  public boolean invalidate() {
    loads.clear();
    return keyspace.deleteRange(KeyRange.prefix(prefix)) > 0;
  }
}
