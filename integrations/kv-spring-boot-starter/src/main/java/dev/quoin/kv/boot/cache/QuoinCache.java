package dev.quoin.kv.boot.cache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.boot.cache.CacheEntries.Found;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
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
 *
 * <p>A value that cannot be decoded, for example because its class has changed, counts as a miss.
 * One that cannot be encoded, or for which the store has no room, is not cached and evicts the old
 * one. On an event loop of Reactor or Netty, changes do not block: this process sees them at once,
 * and the store receives them in the background.
 */
public final class QuoinCache extends AbstractValueAdaptingCache {
  private static final Bytes VALUE = Bytes.copyOf(new byte[] {1});

  private final String name;
  private final Keyspace keyspace;
  private final Codec<Object> codec;
  private final @Nullable Transactions transactions;
  private final Bytes prefix;
  private final SuppressedFailures failures;
  private final CacheEntries entries;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder removals = new LongAdder();

  /**
   * The loads in flight in this process, which other callers with the same key wait for. A write or
   * an eviction removes the load of its key, whose result is then neither stored nor given to later
   * callers.
   */
  private final Map<Bytes, Load> loads = new ConcurrentHashMap<>();

  QuoinCache(
      String name,
      CacheEntries.Store store,
      Codec<Object> codec,
      Expiry expiry,
      boolean cacheNulls,
      boolean isTransactionAware) {
    super(cacheNulls);
    this.name = name;
    this.keyspace = store.keyspace();
    this.codec = codec;
    this.transactions = isTransactionAware ? new Transactions() : null;
    this.prefix = KeyRange.after(ObjectKeys.of(name));
    this.failures = new SuppressedFailures(name);
    this.entries = new CacheEntries(store, prefix, expiry, failures);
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

  /** Returns how many values this process has put or loaded, whether or not they were stored. */
  public long puts() {
    return puts.sum();
  }

  /** Returns how many keys this process has evicted, whether or not they had a value. */
  public long removals() {
    return removals.sum();
  }

  /** Returns how many failures were logged instead of thrown. */
  public long failures() {
    return failures.count();
  }

  boolean flush() {
    return entries.flush();
  }

  /** Returns the key in the store, or null if the key has none and so is never cached. */
  private @Nullable Bytes tryId(Object key) {
    try {
      return id(key);
    } catch (KvException e) {
      failures.report("cannot use a key, so its value is not cached", e);
      return null;
    }
  }

  private Bytes id(Object key) {
    return prefix.concat(ObjectKeys.of(key));
  }

  private Bytes encode(Object stored) {
    return stored instanceof NullValue ? Bytes.EMPTY : VALUE.concat(codec.encode(stored));
  }

  /**
   * Counts a put, and returns its bytes, or null if the value cannot be cached. Call it before the
   * application can change the value, even if the write waits for a commit.
   */
  private @Nullable Bytes tryEncode(Object stored) {
    puts.increment();
    try {
      return encode(stored);
    } catch (RuntimeException e) {
      failures.notCached(e);
      return null;
    }
  }

  /** Returns the value of an entry, {@link NullValue} for a cached null, or null for a miss. */
  private @Nullable Object decode(Found entry) {
    Bytes bytes = entry.value();
    if (bytes == null) {
      return null;
    } else if (bytes.isEmpty()) {
      return isAllowNullValues() ? NullValue.INSTANCE : null;
    }
    try {
      return codec.decode(bytes.slice(1, bytes.length()));
    } catch (RuntimeException e) {
      failures.report("cannot decode a value, so it counts as a miss", e);
      return null;
    }
  }

  private void afterCommit(Bytes id, Runnable change, Runnable invalidation) {
    if (transactions != null) {
      transactions.afterCommit(id, change, invalidation);
    } else {
      change.run();
    }
  }

  /** Keeps the values that wait for a commit from undoing a change to a key, or to all for null. */
  private void supersede(@Nullable Bytes id) {
    if (transactions != null) {
      transactions.supersede(id);
    }
  }

  private @Nullable Object count(@Nullable Object found) {
    (found == null ? misses : hits).increment();
    return found;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    Bytes id = tryId(key);
    return count(id == null ? null : decode(entries.read(id)));
  }

  /** Runs the loader once per key in this process. Other processes may run theirs meanwhile. */
  @Override
  @SuppressWarnings("unchecked") // The caller knows the type of its values.
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    Bytes id = tryId(key);
    if (id == null) {
      misses.increment();
      return (T) call(key, loader);
    }
    Object found = count(decode(entries.read(id)));
    if (found != null) {
      return (T) fromStoreValue(found);
    }
    Load own = new Load();
    Load running = loads.putIfAbsent(id, own);
    if (running != null) {
      return (T) (own.isWithin(running) ? call(key, loader) : await(running, key, loader));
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
    Found entry = entries.read(id);
    Object found = decode(entry);
    if (found != null) {
      return fromStoreValue(found);
    }
    Object value = own.run(() -> call(key, loader));
    Bytes bytes = own.equals(loads.get(id)) ? tryEncode(toStoreValue(value)) : null;
    if (bytes != null) {
      afterCommit(id, () -> entries.fill(id, entry, bytes), () -> {});
      if (!own.equals(loads.get(id))) {
        // The key changed just before the value began to wait.
        supersede(id);
      }
    }
    return value;
  }

  private static @Nullable Object call(Object key, Callable<?> loader) {
    try {
      return loader.call();
    } catch (Exception e) {
      throw new LoadException(key, loader, e);
    }
  }

  private static @Nullable Object await(Load running, Object key, Callable<?> loader) {
    try {
      return running.result().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ValueRetrievalException failure
          ? failure
          : new LoadException(key, loader, e.getCause());
    }
  }

  @Override
  public CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
    Bytes id = tryId(key);
    if (id == null) {
      return CompletableFuture.completedFuture(toValueWrapper(count(null)));
    }
    return Futures.<@Nullable ValueWrapper>unwrapping(
        entries.readAsync(id).thenApply(entry -> toValueWrapper(count(decode(entry)))));
  }

  @Override
  @SuppressWarnings("unchecked") // The caller knows the type of its values.
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    Bytes id = tryId(key);
    if (id == null) {
      misses.increment();
      return loader.get();
    }
    Load own = new Load();
    // Only a miss may share a result: a read that began earlier could be stale.
    CompletableFuture<@Nullable Object> retrieved =
        entries
            .readAsync(id)
            .<@Nullable Object>thenCompose(entry -> {
              Object found = count(decode(entry));
              if (found != null) {
                return CompletableFuture.completedFuture(fromStoreValue(found));
              }
              Load running = loads.putIfAbsent(id, own);
              if (running != null) {
                return own.isWithin(running)
                    ? own.run(loader).<@Nullable Object>thenApply(value -> value)
                    : running.result();
              }
              var _ =
                  loadAsync(id, own, loader)
                      .whenComplete((value, failure) -> {
                        loads.remove(id, own);
                        if (failure == null) {
                          own.result().complete(value);
                        } else {
                          own.result().completeExceptionally(failure);
                        }
                      });
              return own.result();
            });
    return (CompletableFuture<T>) Futures.unwrapping(retrieved);
  }

  private <T> CompletableFuture<@Nullable Object> loadAsync(
      Bytes id, Load own, Supplier<CompletableFuture<T>> loader) {
    return CompletableFuture.completedFuture(id)
        .thenCompose(entries::readAsync)
        .thenCompose(entry -> {
          Object found = decode(entry);
          return found != null
              ? CompletableFuture.<@Nullable Object>completedFuture(fromStoreValue(found))
              : own.run(loader).thenCompose(value -> fillAsync(id, own, entry, value));
        });
  }

  private CompletableFuture<@Nullable Object> fillAsync(
      Bytes id, Load own, Found entry, @Nullable Object value) {
    Bytes bytes = own.equals(loads.get(id)) ? tryEncode(toStoreValue(value)) : null;
    return bytes == null
        ? CompletableFuture.<@Nullable Object>completedFuture(value)
        : entries.fillAsync(id, entry, bytes).<@Nullable Object>thenApply(done -> value);
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    Object stored = toStoreValue(value);
    Bytes id = tryId(key);
    if (id != null) {
      Bytes bytes = tryEncode(stored);
      afterCommit(id, () -> write(id, bytes), () -> remove(id));
    }
  }

  private boolean write(Bytes id, @Nullable Bytes value) {
    loads.remove(id);
    supersede(id);
    return entries.write(id, value);
  }

  private boolean remove(Bytes id) {
    removals.increment();
    return write(id, null);
  }

  /**
   * Blocks, takes effect at once even in a transaction, and throws if the value cannot be stored,
   * because the caller may rely on being the only one to succeed.
   */
  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    Object existing = entries.writeIfAbsent(id(key), encode(toStoreValue(value)), this::decode);
    if (existing == null) {
      puts.increment();
    }
    return toValueWrapper(existing);
  }

  @Override
  public void evict(Object key) {
    Bytes id = tryId(key);
    if (id != null) {
      afterCommit(id, () -> remove(id), () -> remove(id));
    }
  }

  @Override
  public boolean evictIfPresent(Object key) {
    Bytes id = tryId(key);
    return id != null && remove(id);
  }

  @Override
  public void clear() {
    afterCommit(prefix, this::invalidate, this::invalidate);
  }

  @Override
  public boolean invalidate() {
    loads.clear();
    supersede(null);
    return entries.clear();
  }

  /** Spring's message has the key as it is. */
  private static final class LoadException extends ValueRetrievalException {
    private static final long serialVersionUID = 1;

    LoadException(Object key, Callable<?> loader, @Nullable Throwable cause) {
      super(key, loader, cause);
    }

    @Override
    public String getMessage() {
      return Escapes.of(String.valueOf(super.getMessage()));
    }
  }
}
