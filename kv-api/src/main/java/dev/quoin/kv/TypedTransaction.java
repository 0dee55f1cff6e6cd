package dev.quoin.kv;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view of a {@link TypedKeyspace} inside a {@link Transaction}, obtained from {@link
 * TypedKeyspace#in}. It is thread-safe, and is valid until the transaction function returns.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class TypedTransaction<K, V> {
  private final Transaction transaction;
  private final TypedCodecs<K, V> codecs;

  TypedTransaction(Transaction transaction, TypedCodecs<K, V> codecs) {
    this.transaction = Objects.requireNonNull(transaction, "transaction");
    this.codecs = codecs;
  }

  /** Returns the entry for a key, or empty if it is absent. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return transaction.get(codecs.keyspace(), codecs.key(key)).map(codecs::entry);
  }

  /** Returns the entries that exist for the given keys, in the iteration order of the keys. */
  public Map<K, TypedEntry<K, V>> getAll(Collection<? extends K> keys) {
    return codecs.entries(transaction.getAll(codecs.keyspace(), codecs.keys(keys)));
  }

  /**
   * Reads one page of a scan; see {@link Transaction#scan}.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} for a keys-only scan
   */
  public TypedPage<K, V> scan(Scan scan) {
    return codecs.page(transaction.scan(codecs.keyspace(), codecs.withValues(scan)));
  }

  /** Returns a stream of the entries of a scan; see {@link Transaction#stream}. */
  public Stream<TypedEntry<K, V>> stream(Scan scan) {
    return transaction.stream(codecs.keyspace(), codecs.withValues(scan)).map(codecs::entry);
  }

  /** Reads a fixed number of entries; see {@link Keyspace#page}. */
  public ResultPage<TypedEntry<K, V>> page(Scan scan, int size, @Nullable String token) {
    return codecs.page(transaction.page(codecs.keyspace(), codecs.withValues(scan), size, token));
  }

  /** Writes a value that never expires. */
  public void put(K key, V value) {
    put(key, value, Expiry.NEVER);
  }

  /** Writes a value with the given expiry. */
  public void put(K key, V value, Expiry expiry) {
    transaction.put(codecs.keyspace(), codecs.key(key), codecs.value(value), expiry);
  }

  /** Deletes an entry if it exists. */
  public void delete(K key) {
    transaction.delete(codecs.keyspace(), codecs.key(key));
  }

  /** Adds to a counter; see {@link Transaction#increment} and {@link TypedKeyspace#increment}. */
  public void increment(K key, long delta) {
    transaction.increment(codecs.keyspace(), codecs.key(key), delta);
  }

  /**
   * Subtracts from a counter if it is at least {@code amount}, and returns whether it was; see
   * {@link Transaction#tryDecrement} and {@link TypedKeyspace#increment}.
   */
  public boolean tryDecrement(K key, long amount) {
    return transaction.tryDecrement(codecs.keyspace(), codecs.key(key), amount);
  }
}
