package dev.quoin.kv;

import dev.quoin.kv.api.internal.LossyEncoding;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The key and value codecs of a typed keyspace, with the keyspace's name for error messages. */
record TypedCodecs<K, V>(String keyspace, Codec<K> keys, Codec<V> values) {
  TypedCodecs {
    Objects.requireNonNull(keys, "keyCodec");
    Objects.requireNonNull(values, "valueCodec");
  }

  Bytes key(K key) {
    try {
      return keys.encode(Objects.requireNonNull(key, "key"));
    } catch (KvException e) {
      if (e.getCause() instanceof LossyEncoding lossy) {
        return Bytes.copyOf(lossy.bytes());
      }
      throw e;
    }
  }

  /** Encodes a key as the bound of a range. */
  Bytes bound(K key) {
    if (!keys.keepsOrder()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          ("keyspace %s: a range would cover the wrong keys, because the key codec does not keep"
                  + " their order (10 sorts before 9); store the keys with TupleCodec or"
                  + " Codec.orderedInt64(), or pass encoded keys to KeyRange for a range of bytes")
              .formatted(keyspace));
    }
    return key(key);
  }

  Bytes value(V value) {
    return values.encode(Objects.requireNonNull(value, "value"));
  }

  K key(Entry entry) {
    return decodeKey(entry.key());
  }

  K decodeKey(Bytes key) {
    return decode(keys, key, key, "a key");
  }

  V decodeValue(Bytes key, Bytes value) {
    return decode(values, value, key, "a value");
  }

  TypedEntry<K, V> entry(Entry entry) {
    return new TypedEntry<>(key(entry), decodeValue(entry.key(), entry.value()), entry.version());
  }

  TypedPage<K, V> page(Page page) {
    return new TypedPage<>(page.entries().stream().map(this::entry).toList(), page.next());
  }

  ResultPage<TypedEntry<K, V>> page(ResultPage<Entry> page) {
    return new ResultPage<>(page.entries().stream().map(this::entry).toList(), page.nextToken());
  }

  List<Bytes> keys(Collection<? extends K> all) {
    return all.stream().map(this::key).toList();
  }

  /** Decodes the entries, preserving their order. */
  Map<K, TypedEntry<K, V>> entries(Map<Bytes, Entry> found) {
    Map<K, TypedEntry<K, V>> entries = new LinkedHashMap<>();
    found.values().forEach(entry -> entries.put(key(entry), entry(entry)));
    return entries;
  }

  Batch batch(Consumer<? super TypedBatch<K, V>> writes) {
    TypedBatch<K, V> batch = new TypedBatch<>(this);
    writes.accept(batch);
    return batch.build();
  }

  /** Rejects a keys-only scan, whose empty values the value codec could not decode. */
  Scan withValues(Scan scan) {
    return withValues(scan, "remove keysOnly(), or scan without codecs");
  }

  /** Like {@link #withValues(Scan)}, for a view that has the method {@code keys}. */
  Scan withValuesOrKeys(Scan scan) {
    return withValues(scan, "use keys(scan) instead");
  }

  private Scan withValues(Scan scan, String advice) {
    if (scan.isKeysOnly()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace " + keyspace + ": cannot decode the entries of a keys-only scan; " + advice);
    }
    return scan;
  }

  private <T> T decode(Codec<T> codec, Bytes bytes, Bytes key, String what) {
    @Nullable T decoded;
    try {
      decoded = codec.decode(bytes);
    } catch (RuntimeException e) {
      throw unreadable(key, bytes, what, e);
    }
    if (decoded == null) {
      throw unreadable(key, bytes, what, new NullPointerException("the codec returned null"));
    }
    return decoded;
  }

  private KvException unreadable(Bytes key, Bytes bytes, String what, RuntimeException cause) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        ("keyspace %s, key %s: the codec cannot decode %s of %s bytes;"
                + " check that the entry was written with the same codec")
            .formatted(keyspace, key, what, bytes.length()),
        cause);
  }
}
