package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous view of a {@link TypedKeyspace}. Threading, failures and cancellation are as
 * described for {@link AsyncKeyspace}. Keys and values are encoded on the calling thread, so an
 * exception from {@link Codec#encode} may be thrown directly instead of failing the future.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class AsyncTypedKeyspace<K, V> {
  private final AsyncKeyspace keyspace;
  private final TypedCodecs<K, V> codecs;

  AsyncTypedKeyspace(AsyncKeyspace keyspace, TypedCodecs<K, V> codecs) {
    this.keyspace = keyspace;
    this.codecs = codecs;
  }

  /** Returns the underlying keyspace, which exposes the same entries as bytes. */
  public AsyncKeyspace keyspace() {
    return keyspace;
  }

  /** Returns a view with a different time limit; see {@link Keyspace#withTimeout}. */
  public AsyncTypedKeyspace<K, V> withTimeout(Duration timeout) {
    return new AsyncTypedKeyspace<>(keyspace.withTimeout(timeout), codecs);
  }

  /** Reads an entry; see {@link Keyspace#get(Bytes)}. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> get(K key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /** Reads an entry with the given options; see {@link Keyspace#get(Bytes, ReadOptions)}. */
  public CompletableFuture<Optional<TypedEntry<K, V>>> get(K key, ReadOptions options) {
    return AsyncCalls.call(
        () -> keyspace.get(codecs.key(key), options), value -> value.map(codecs::entry));
  }

  /** Reads several entries; see {@link Keyspace#getAll(Collection)}. */
  public CompletableFuture<Map<K, TypedEntry<K, V>>> getAll(Collection<? extends K> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  /** Reads several entries; see {@link Keyspace#getAll(Collection, ReadOptions)}. */
  public CompletableFuture<Map<K, TypedEntry<K, V>>> getAll(
      Collection<? extends K> keys, ReadOptions options) {
    return AsyncCalls.call(() -> keyspace.getAll(codecs.keys(keys), options), codecs::entries);
  }

  /** Writes a value unconditionally; see {@link Keyspace#put(Bytes, Bytes)}. */
  public CompletableFuture<Version> put(K key, V value) {
    return put(key, value, PutOptions.ALWAYS);
  }

  /** Writes a value with the given expiry; see {@link Keyspace#put(Bytes, Bytes, Expiry)}. */
  public CompletableFuture<Version> put(K key, V value, Expiry expiry) {
    return put(key, value, PutOptions.ALWAYS.expires(expiry));
  }

  /** Writes a value with the given options; see {@link Keyspace#put(Bytes, Bytes, PutOptions)}. */
  public CompletableFuture<Version> put(K key, V value, PutOptions options) {
    return AsyncCalls.call(() -> keyspace.put(codecs.key(key), codecs.value(value), options));
  }

  /** Writes if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes, Expiry)}. */
  public CompletableFuture<Optional<Version>> putIfAbsent(K key, V value, Expiry expiry) {
    return AsyncCalls.call(
        () -> keyspace.putIfAbsent(codecs.key(key), codecs.value(value), expiry));
  }

  /** Writes a value if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes)}. */
  public CompletableFuture<Optional<Version>> putIfAbsent(K key, V value) {
    return AsyncCalls.call(() -> keyspace.putIfAbsent(codecs.key(key), codecs.value(value)));
  }

  /** Writes a value if the entry has the expected version; see {@link Keyspace#compareAndSet}. */
  public CompletableFuture<Optional<Version>> compareAndSet(K key, Version expected, V value) {
    return AsyncCalls.call(
        () -> keyspace.compareAndSet(codecs.key(key), expected, codecs.value(value)));
  }

  /** Also sets the expiry; see {@link Keyspace#compareAndSet(Bytes, Version, Bytes, Expiry)}. */
  public CompletableFuture<Optional<Version>> compareAndSet(
      K key, Version expected, V value, Expiry expiry) {
    return AsyncCalls.call(
        () -> keyspace.compareAndSet(codecs.key(key), expected, codecs.value(value), expiry));
  }

  /** Deletes an entry; see {@link Keyspace#delete(Bytes)}. */
  public CompletableFuture<Boolean> delete(K key) {
    return delete(key, DeleteOptions.ALWAYS);
  }

  /** Deletes an entry with the given options; see {@link Keyspace#delete(Bytes, DeleteOptions)}. */
  public CompletableFuture<Boolean> delete(K key, DeleteOptions options) {
    return AsyncCalls.call(() -> keyspace.delete(codecs.key(key), options));
  }

  /** Reads the expiration time of an entry; see {@link Keyspace#expiry}. */
  public CompletableFuture<Optional<Instant>> expiry(K key) {
    return AsyncCalls.call(() -> keyspace.expiry(codecs.key(key)));
  }

  /** Sets or clears the expiration time of an entry; see {@link Keyspace#expire}. */
  public CompletableFuture<Boolean> expire(K key, Expiry expiry) {
    return AsyncCalls.call(() -> keyspace.expire(codecs.key(key), expiry));
  }

  /** Atomically adds to a counter; see {@link TypedKeyspace#increment}. */
  public CompletableFuture<Long> increment(K key, long delta) {
    return AsyncCalls.call(() -> keyspace.increment(codecs.key(key), delta));
  }

  /** Deletes all entries in a range; see {@link Keyspace#deleteRange}. */
  public CompletableFuture<Long> deleteRange(KeyRange range) {
    return keyspace.deleteRange(range);
  }

  /** Applies several writes atomically; see {@link TypedKeyspace#batch}. */
  public CompletableFuture<Version> batch(Consumer<? super TypedBatch<K, V>> writes) {
    return AsyncCalls.call(() -> keyspace.batch(codecs.batch(writes)));
  }

  /** Reads the first page of a scan; see {@link TypedKeyspace#scan}. */
  public CompletableFuture<TypedPage<K, V>> scan(Scan scan) {
    return AsyncCalls.call(() -> keyspace.scan(codecs.withValues(scan)), codecs::page);
  }

  /** Reads a fixed number of entries after a token; see {@link Keyspace#page}. */
  public CompletableFuture<ResultPage<TypedEntry<K, V>>> page(
      Scan scan, int size, @Nullable String token) {
    return AsyncCalls.call(() -> keyspace.page(codecs.withValues(scan), size, token), codecs::page);
  }

  /** Counts the entries in a range; see {@link Keyspace#count}. */
  public CompletableFuture<Long> count(KeyRange range) {
    return keyspace.count(range);
  }

  /** Measures the entries in a range; see {@link Keyspace#usage}. */
  public CompletableFuture<Usage> usage(KeyRange range) {
    return keyspace.usage(range);
  }

  @Override
  public String toString() {
    return "AsyncTypedKeyspace[" + keyspace.name() + "]";
  }
}
