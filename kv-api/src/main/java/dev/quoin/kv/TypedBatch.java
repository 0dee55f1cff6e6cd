package dev.quoin.kv;

/** Collects the writes for {@link TypedKeyspace#batch}. Not thread-safe. */
public final class TypedBatch<K, V> {
  private final TypedCodecs<K, V> codecs;
  private final Batch.Builder writes = Batch.builder();

  TypedBatch(TypedCodecs<K, V> codecs) {
    this.codecs = codecs;
  }

  /** Adds a put of {@code value} under {@code key}. */
  public TypedBatch<K, V> put(K key, V value) {
    writes.put(codecs.key(key), codecs.value(value));
    return this;
  }

  /** Adds a put with the given expiry; see {@link Batch.Builder#put(Bytes, Bytes, Expiry)}. */
  public TypedBatch<K, V> put(K key, V value, Expiry expiry) {
    writes.put(codecs.key(key), codecs.value(value), expiry);
    return this;
  }

  /** Adds a delete of {@code key}. */
  public TypedBatch<K, V> delete(K key) {
    writes.delete(codecs.key(key));
    return this;
  }

  Batch build() {
    return writes.build();
  }
}
