package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous view of a {@link Keyspace}, obtained from {@link Keyspace#async}. Each operation
 * has the same semantics as its blocking counterpart, but returns a future immediately.
 *
 * <p>If an operation fails, its future completes exceptionally with the {@link KvException} that
 * the blocking method would have thrown. That includes {@link ErrorCode#OVERLOADED} when too many
 * calls are pending. The {@link NullPointerException} for a null argument may instead be thrown
 * directly. Cancelling a future abandons the call, but a cancelled write may still take effect.
 *
 * <p>Instances are thread-safe. Dependent stages run, in no particular order, on threads that the
 * store does not need for its own work, so they may block and may call the same store.
 */
public interface AsyncKeyspace {
  /** Returns the name of this keyspace. */
  String name();

  /** Returns the time limit for each call. */
  Duration timeout();

  /** Returns a view with a different time limit; see {@link Keyspace#withTimeout}. */
  AsyncKeyspace withTimeout(Duration timeout);

  /** Reads an entry; see {@link Keyspace#get(Bytes)}. */
  default CompletableFuture<Optional<Entry>> get(Bytes key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /** Reads an entry with the given options; see {@link Keyspace#get(Bytes, ReadOptions)}. */
  CompletableFuture<Optional<Entry>> get(Bytes key, ReadOptions options);

  /** Reads several entries; see {@link Keyspace#getAll(Collection)}. */
  default CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  /** Reads several entries; see {@link Keyspace#getAll(Collection, ReadOptions)}. */
  CompletableFuture<Map<Bytes, Entry>> getAll(Collection<Bytes> keys, ReadOptions options);

  /** Writes a value unconditionally; see {@link Keyspace#put(Bytes, Bytes)}. */
  default CompletableFuture<Version> put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.ALWAYS);
  }

  /** Writes a value with the given expiry; see {@link Keyspace#put(Bytes, Bytes, Expiry)}. */
  default CompletableFuture<Version> put(Bytes key, Bytes value, Expiry expiry) {
    return put(key, value, PutOptions.ALWAYS.expires(expiry));
  }

  /** Writes a value with the given options; see {@link Keyspace#put(Bytes, Bytes, PutOptions)}. */
  CompletableFuture<Version> put(Bytes key, Bytes value, PutOptions options);

  /** Writes a value if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes)}. */
  CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value);

  /** Writes if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes, Expiry)}. */
  default CompletableFuture<Optional<Version>> putIfAbsent(Bytes key, Bytes value, Expiry expiry) {
    return putIf(key, value, PutOptions.ifAbsent().expires(expiry));
  }

  private CompletableFuture<Optional<Version>> putIf(Bytes key, Bytes value, PutOptions options) {
    return AsyncCalls.conditional(() -> put(key, value, options));
  }

  /** Writes a value if the entry has the expected version; see {@link Keyspace#compareAndSet}. */
  CompletableFuture<Optional<Version>> compareAndSet(Bytes key, Version expected, Bytes value);

  /** Also sets the expiry; see {@link Keyspace#compareAndSet(Bytes, Version, Bytes, Expiry)}. */
  default CompletableFuture<Optional<Version>> compareAndSet(
      Bytes key, Version expected, Bytes value, Expiry expiry) {
    return putIf(key, value, PutOptions.ifVersion(expected).expires(expiry));
  }

  /** Deletes an entry; see {@link Keyspace#delete(Bytes)}. */
  default CompletableFuture<Boolean> delete(Bytes key) {
    return delete(key, DeleteOptions.ALWAYS);
  }

  /** Deletes an entry with the given options; see {@link Keyspace#delete(Bytes, DeleteOptions)}. */
  CompletableFuture<Boolean> delete(Bytes key, DeleteOptions options);

  /** Reads the expiration time of an entry; see {@link Keyspace#expiry}. */
  default CompletableFuture<Optional<Instant>> expiry(Bytes key) {
    return CompletableFuture.failedFuture(Unsupported.operation("expiry"));
  }

  /** Sets or clears the expiration time of an entry; see {@link Keyspace#expire}. */
  default CompletableFuture<Boolean> expire(Bytes key, Expiry expiry) {
    return CompletableFuture.failedFuture(Unsupported.operation("expire"));
  }

  /** Atomically adds to a counter; see {@link Keyspace#increment}. */
  default CompletableFuture<Long> increment(Bytes key, long delta) {
    return CompletableFuture.failedFuture(Unsupported.operation("increment"));
  }

  /** Atomically appends to a value; see {@link Keyspace#append}. */
  default CompletableFuture<Long> append(Bytes key, Bytes suffix) {
    return CompletableFuture.failedFuture(Unsupported.operation("append"));
  }

  /** Writes a value, and returns the entry that it replaces; see {@link Keyspace#getAndPut}. */
  default CompletableFuture<Optional<Entry>> getAndPut(Bytes key, Bytes value, Expiry expiry) {
    return CompletableFuture.failedFuture(Unsupported.operation("getAndPut"));
  }

  /** Atomically deletes an entry and returns it; see {@link Keyspace#getAndDelete}. */
  default CompletableFuture<Optional<Entry>> getAndDelete(Bytes key) {
    return CompletableFuture.failedFuture(Unsupported.operation("getAndDelete"));
  }

  /** Deletes all entries in a range; see {@link Keyspace#deleteRange}. */
  CompletableFuture<Long> deleteRange(KeyRange range);

  /** Applies several writes atomically; see {@link Keyspace#batch}. */
  CompletableFuture<Version> batch(Batch batch);

  /** Reads the first page of a scan; see {@link Keyspace#scan}. */
  CompletableFuture<Page> scan(Scan scan);

  /** Reads a fixed number of entries after a token; see {@link Keyspace#page}. */
  default CompletableFuture<ResultPage<Entry>> page(Scan scan, int size, @Nullable String token) {
    return new PageTokens(name(), scan).pageAsync(this::scan, size, token);
  }

  /** Counts the entries in a range; see {@link Keyspace#count}. */
  CompletableFuture<Long> count(KeyRange range);

  /** Measures the entries in a range; see {@link Keyspace#usage}. */
  default CompletableFuture<Usage> usage(KeyRange range) {
    return CompletableFuture.failedFuture(Unsupported.operation("usage"));
  }

  /** Returns a view that converts keys and values with codecs; see {@link Keyspace#typed}. */
  default <K, V> AsyncTypedKeyspace<K, V> typed(Codec<K> keyCodec, Codec<V> valueCodec) {
    return new AsyncTypedKeyspace<>(this, new TypedCodecs<>(name(), keyCodec, valueCodec));
  }
}
