package dev.quoin.kv;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TypedKeyspace} in the state of a {@link ReadView}, obtained from {@link
 * TypedKeyspace#in(ReadView)}. It is thread-safe, and valid until the view's function returns.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class TypedReadView<K, V> {
  private final ReadView view;
  private final TypedCodecs<K, V> codecs;

  TypedReadView(ReadView view, TypedCodecs<K, V> codecs) {
    this.view = view;
    this.codecs = codecs;
  }

  /** Returns the entry for a key, or empty if it is absent. */
  public Optional<TypedEntry<K, V>> get(K key) {
    return view.get(codecs.keyspace(), codecs.key(key)).map(codecs::entry);
  }

  /** Returns the entries that exist for the given keys, in the iteration order of the keys. */
  public Map<K, TypedEntry<K, V>> getAll(Collection<? extends K> keys) {
    return codecs.entries(view.getAll(codecs.keyspace(), codecs.keys(keys)));
  }

  /** Returns the number of entries in a range. */
  public long count(KeyRange range) {
    return view.count(codecs.keyspace(), range);
  }

  /** Returns a lazy stream of all entries in key order. */
  public Stream<TypedEntry<K, V>> stream() {
    return stream(Scan.all());
  }

  /** Returns a lazy stream of the entries of a scan. */
  public Stream<TypedEntry<K, V>> stream(Scan scan) {
    return view.stream(codecs.keyspace(), codecs.withValuesOrKeys(scan)).map(codecs::entry);
  }

  /** Returns a lazy stream of the keys of a scan, without fetching values. */
  public Stream<K> keys(Scan scan) {
    return view.stream(codecs.keyspace(), scan.keysOnly()).map(codecs::key);
  }

  /** Reads a fixed number of entries; see {@link Keyspace#page}. */
  public ResultPage<TypedEntry<K, V>> page(Scan scan, int size, @Nullable String token) {
    return codecs.page(view.page(codecs.keyspace(), codecs.withValuesOrKeys(scan), size, token));
  }
}
