package dev.quoin.kv;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A view of a {@link Keyspace} that converts keys and values with a {@link Codec} for each. Obtain
 * one from {@link Keyspace#typed}. Its operations give the same guarantees as those of the
 * underlying keyspace, and instances are thread-safe.
 *
 * <p>The store does not record which codecs were used, so other programs may access the same
 * entries with different codecs or as bytes. Reading an entry that cannot be decoded fails with
 * {@link ErrorCode#INVALID_ARGUMENT} and a message that names the keyspace and the key.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class TypedKeyspace<K, V> {
  private final Keyspace keyspace;
  private final TypedCodecs<K, V> codecs;

  TypedKeyspace(Keyspace keyspace, TypedCodecs<K, V> codecs) {
    this.keyspace = keyspace;
    this.codecs = codecs;
  }

  /** Returns the underlying keyspace, which exposes the same entries as bytes. */
  public Keyspace keyspace() {
    return keyspace;
  }

  /** Writes a value, or deletes on null, and returns the previous value in one atomic call. */
  @Nullable V swap(K key, @Nullable V value, Expiry expiry) {
    Optional<Entry> before =
        value == null
            ? keyspace.getAndDelete(codecs.key(key))
            : keyspace.getAndPut(codecs.key(key), codecs.value(value), expiry);
    return before.map(entry -> codecs.entry(entry).value()).orElse(null);
  }

  /** Returns the bytes under which a key is stored. */
  public Bytes encodeKey(K key) {
    return codecs.key(key);
  }

  /**
   * Decodes an entry of the underlying keyspace.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if a codec rejects it
   */
  public TypedEntry<K, V> decode(Entry entry) {
    return codecs.entry(entry);
  }

  /** Returns a view with a different time limit; see {@link Keyspace#withTimeout}. */
  public TypedKeyspace<K, V> withTimeout(Duration timeout) {
    return new TypedKeyspace<>(keyspace.withTimeout(timeout), codecs);
  }

  /** Returns an asynchronous view of this keyspace, with the same codecs and time limit. */
  public AsyncTypedKeyspace<K, V> async() {
    return new AsyncTypedKeyspace<>(keyspace.async(), codecs);
  }

  /**
   * Returns a view of this keyspace whose reads and writes belong to a transaction of the same
   * store. Calls on this object itself never do, even inside the transaction function.
   *
   * <pre>{@code
   * kv.transact(tx -> {
   *   Order order = orders.in(tx).get(id).orElseThrow().value();
   *   orders.in(tx).put(id, order.paid());
   *   revenue.in(tx).increment(order.shop(), order.cents());
   *   return order;
   * });
   * }</pre>
   *
   * @throws KvException INVALID_ARGUMENT if the transaction runs on another store. This cannot be
   *     detected for a keyspace that is decorated or closed
   */
  public TypedTransaction<K, V> in(Transaction transaction) {
    Objects.requireNonNull(transaction, "transaction").checkSameStore(keyspace);
    return new TypedTransaction<>(transaction, codecs);
  }

  /**
   * Returns this keyspace in the state of a view of the same store; see {@link Kv#read}.
   *
   * @throws KvException INVALID_ARGUMENT if the view belongs to another store
   */
  public TypedReadView<K, V> in(ReadView view) {
    Objects.requireNonNull(view, "view").checkSameStore(keyspace);
    return new TypedReadView<>(view, codecs);
  }

  /** Returns the entry for a key, or empty if it is absent; see {@link Keyspace#get(Bytes)}. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /** Reads an entry with the given options; see {@link Keyspace#get(Bytes, ReadOptions)}. */
  public Optional<TypedEntry<K, V>> get(K key, ReadOptions options) {
    return keyspace.get(codecs.key(key), options).map(codecs::entry);
  }

  /** Returns whether the key exists, without decoding its value. */
  boolean contains(K key) {
    return keyspace.get(codecs.key(key)).isPresent();
  }

  /** Reads several entries; see {@link Keyspace#getAll(Collection)}. */
  public Map<K, TypedEntry<K, V>> getAll(Collection<? extends K> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  /** Reads several entries; see {@link Keyspace#getAll(Collection, ReadOptions)}. */
  public Map<K, TypedEntry<K, V>> getAll(Collection<? extends K> keys, ReadOptions options) {
    return codecs.entries(keyspace.getAll(codecs.keys(keys), options));
  }

  /** Writes a value unconditionally; see {@link Keyspace#put(Bytes, Bytes)}. */
  public Version put(K key, V value) {
    return put(key, value, PutOptions.ALWAYS);
  }

  /** Writes a value with the given expiry; see {@link Keyspace#put(Bytes, Bytes, Expiry)}. */
  public Version put(K key, V value, Expiry expiry) {
    return put(key, value, PutOptions.ALWAYS.expires(expiry));
  }

  /** Writes a value with the given options; see {@link Keyspace#put(Bytes, Bytes, PutOptions)}. */
  public Version put(K key, V value, PutOptions options) {
    return keyspace.put(codecs.key(key), codecs.value(value), options);
  }

  /** Writes if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes, Expiry)}. */
  public Optional<Version> putIfAbsent(K key, V value, Expiry expiry) {
    return keyspace.putIfAbsent(codecs.key(key), codecs.value(value), expiry);
  }

  /** Writes a value if the key is absent; see {@link Keyspace#putIfAbsent(Bytes, Bytes)}. */
  public Optional<Version> putIfAbsent(K key, V value) {
    return keyspace.putIfAbsent(codecs.key(key), codecs.value(value));
  }

  /** Writes a value if the entry has the expected version; see {@link Keyspace#compareAndSet}. */
  public Optional<Version> compareAndSet(K key, Version expected, V value) {
    return keyspace.compareAndSet(codecs.key(key), expected, codecs.value(value));
  }

  /** Also sets the expiry; see {@link Keyspace#compareAndSet(Bytes, Version, Bytes, Expiry)}. */
  public Optional<Version> compareAndSet(K key, Version expected, V value, Expiry expiry) {
    return keyspace.compareAndSet(codecs.key(key), expected, codecs.value(value), expiry);
  }

  /** Deletes an entry, and returns whether it existed; see {@link Keyspace#delete(Bytes)}. */
  public boolean delete(K key) {
    return delete(key, DeleteOptions.ALWAYS);
  }

  /** Deletes an entry with the given options; see {@link Keyspace#delete(Bytes, DeleteOptions)}. */
  public boolean delete(K key, DeleteOptions options) {
    return keyspace.delete(codecs.key(key), options);
  }

  /** Returns when an entry expires; see {@link Keyspace#expiry}. */
  public Optional<Instant> expiry(K key) {
    return keyspace.expiry(codecs.key(key));
  }

  /** Sets or clears the expiration time of an entry; see {@link Keyspace#expire}. */
  public boolean expire(K key, Expiry expiry) {
    return keyspace.expire(codecs.key(key), expiry);
  }

  /**
   * Atomically adds to a counter; see {@link Keyspace#increment}. This bypasses the value codec:
   * the counter is always stored in the format of {@link Codec#int64}.
   */
  public long increment(K key, long delta) {
    return keyspace.increment(codecs.key(key), delta);
  }

  /** Deletes all entries in a range; see {@link Keyspace#deleteRange} and {@link #range}. */
  public long deleteRange(KeyRange range) {
    return keyspace.deleteRange(range);
  }

  /**
   * Atomically applies the writes that {@code writes} adds to a batch, for example {@code batch(b
   * -> b.put(k1, v1).delete(k2))}. See {@link Keyspace#batch}.
   */
  public Version batch(Consumer<? super TypedBatch<K, V>> writes) {
    return keyspace.batch(codecs.batch(writes));
  }

  /**
   * Returns the range from {@code from} (inclusive) to {@code to} (exclusive). Keys are compared by
   * their encoded bytes.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the key codec does not
   *     {@linkplain Codec#keepsOrder keep the order} of keys
   */
  public KeyRange range(K from, K to) {
    return KeyRange.of(codecs.bound(from), codecs.bound(to));
  }

  /**
   * Returns the range of the keys whose encoding starts with that of {@code prefix}. For the
   * leading components of a record, use {@link TupleCodec#prefix}.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the key codec does not
   *     {@linkplain Codec#keepsOrder keep the order} of keys
   */
  public KeyRange prefix(K prefix) {
    return KeyRange.prefix(codecs.bound(prefix));
  }

  /** Returns the range that contains only {@code key}. */
  public KeyRange single(K key) {
    return KeyRange.single(codecs.key(key));
  }

  /** Watches a range for changes from now on; see {@link Keyspace#watch(KeyRange)}. */
  public TypedWatch<K, V> watch(KeyRange range) {
    return watch(range, WatchOptions.DEFAULT);
  }

  /** Opens a watch with the given options; see {@link Keyspace#watch(KeyRange, WatchOptions)}. */
  public TypedWatch<K, V> watch(KeyRange range, WatchOptions options) {
    return new TypedWatch<>(keyspace.watch(range, options), codecs);
  }

  /** Returns the number of entries in a range; see {@link Keyspace#count}. */
  public long count(KeyRange range) {
    return keyspace.count(range);
  }

  /**
   * Returns the number and the encoded size of the entries in a range; see {@link Keyspace#usage}.
   */
  public Usage usage(KeyRange range) {
    return keyspace.usage(range);
  }

  /**
   * Reads the first page of a scan; see {@link Keyspace#scan}. Use {@link #stream(Scan)} to read
   * all pages.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} for a keys-only scan; use {@link
   *     #keys}
   */
  public TypedPage<K, V> scan(Scan scan) {
    return codecs.page(keyspace.scan(codecs.withValuesOrKeys(scan)));
  }

  /** Reads a fixed number of entries, after those of an earlier page; see {@link Keyspace#page}. */
  public ResultPage<TypedEntry<K, V>> page(Scan scan, int size, @Nullable String token) {
    return codecs.page(keyspace.page(codecs.withValuesOrKeys(scan), size, token));
  }

  /** Returns a stream of all entries in key order; see {@link #stream(Scan)}. */
  public Stream<TypedEntry<K, V>> stream() {
    return stream(Scan.all());
  }

  /**
   * Returns a stream of the entries of a scan. It fetches pages lazily and need not be closed.
   *
   * <p>The stream is weakly consistent, because each page is read at a different time. An entry
   * that exists throughout the scan appears exactly once, and a concurrent write is visible if it
   * affects a page that has not been fetched yet. It therefore does not end while entries are
   * appended faster than it is consumed. For one consistent state, use {@link Kv#read}.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} for a keys-only scan; use {@link
   *     #keys}
   */
  public Stream<TypedEntry<K, V>> stream(Scan scan) {
    return entries(codecs.withValuesOrKeys(scan)).map(codecs::entry);
  }

  /** Returns a stream of the keys of a scan, without fetching values; see {@link #stream(Scan)}. */
  public Stream<K> keys(Scan scan) {
    return entries(scan.keysOnly()).map(codecs::key);
  }

  TypedCodecs<K, V> codecs() {
    return codecs;
  }

  private Stream<Entry> entries(Scan scan) {
    return ScanIterator.stream(keyspace::scan, scan);
  }

  /** Returns a map view whose writes keep existing expiration times; see {@link #asMap(Expiry)}. */
  public ConcurrentMap<K, V> asMap() {
    return asMap(Expiry.KEPT);
  }

  /**
   * Returns a view of this keyspace as a {@link ConcurrentMap}, for code that expects a map. The
   * map does not permit null keys or values, and any of its methods may block or throw {@link
   * KvException}.
   *
   * <p>Each update of a single entry is atomic. It reads the entry and then writes on the condition
   * that the version is unchanged, retrying after a concurrent write. The function passed to {@code
   * compute}, {@code merge} and similar methods may therefore run more than once. An update that
   * conflicts for the timeout of the keyspace logs a warning, and keeps trying. After one conflict,
   * {@code put} and {@code remove(key)} use {@link Keyspace#getAndPut} and {@link
   * Keyspace#getAndDelete}, which cannot conflict. The costs are:
   *
   * <ul>
   *   <li>{@code get}, {@code containsKey} and {@code isEmpty}: one read.
   *   <li>{@code put}, {@code remove}, {@code replace}, {@code compute}, {@code merge} and similar:
   *       one read and one write per attempt. If you do not need the previous value, {@link
   *       #put(Object, Object)} and {@link #delete(Object)} on this keyspace need only the write.
   *   <li>{@code putAll}, and {@code removeAll} and {@code retainAll} of {@code keySet()}: one
   *       batch for up to 256 entries, or one write per entry if their keys have different routes.
   *       It is not atomic.
   *   <li>{@code replaceAll}, {@code removeIf}, and other removals through {@code values()} or
   *       {@code entrySet()}: one write per entry. An embedded store waits for the disk only at the
   *       end of the call, unless its engine is LMDB.
   *   <li>{@code size}, {@code containsValue}, {@code equals} and {@code hashCode}: a scan of the
   *       whole keyspace. Iterators fetch pages of {@link Scan#DEFAULT_PAGE_BYTES} lazily, and each
   *       page shows one instant. {@code iterator().next()} without {@code hasNext} begins with a
   *       small page.
   * </ul>
   *
   * <p>Map entries do not support {@code setValue}. Removing an entry or a value through an
   * iterator has no effect if the entry has been written since the iterator read it.
   *
   * <p>The map passes Guava's conformance suite for {@code ConcurrentMap}, except for {@code
   * setValue} and {@code toString}. An entry is a snapshot, so use {@code replace} or {@code
   * replaceAll} instead of {@code setValue}. {@code toString} omits the entries, so that logging
   * the map does not scan the keyspace.
   *
   * <p>On a key that others keep writing, an update may retry for as long as they write. {@code
   * put} and {@code remove(key)} succeed promptly even then, so {@code remove} can drain a busy
   * counter. If the previous value exceeds 256 KiB, they retry like other updates.
   *
   * @param expiry the expiry of every entry written through the map
   */
  public ConcurrentMap<K, V> asMap(Expiry expiry) {
    return new TypedMap<>(this, expiry);
  }

  @Override
  public String toString() {
    return "TypedKeyspace[" + keyspace.name() + "]";
  }
}
