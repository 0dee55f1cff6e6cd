package dev.quoin.kv;

import java.time.Instant;
import java.util.Optional;

/**
 * A {@link Change} from a {@link TypedWatch}. Its key and values are decoded on each access, so an
 * entry that cannot be decoded does not stop the watch: the accessor throws a {@link KvException}
 * with {@link ErrorCode#INVALID_ARGUMENT}, and the consumer may skip the change.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class TypedChange<K, V> {
  private final Change change;
  private final TypedCodecs<K, V> codecs;

  TypedChange(Change change, TypedCodecs<K, V> codecs) {
    this.change = change;
    this.codecs = codecs;
  }

  /** Returns the key that changed. */
  public K key() {
    return codecs.decodeKey(change.key());
  }

  /** Returns the new value, or empty if the entry was deleted or expired. */
  public Optional<V> value() {
    return change.value().map(value -> codecs.decodeValue(change.key(), value));
  }

  /** Returns the value before the change; see {@link Change#previous}. */
  public Optional<V> previous() {
    return change.previous().map(value -> codecs.decodeValue(change.key(), value));
  }

  /** Returns whether the entry expired; see {@link Change#isExpiry}. */
  public boolean isExpiry() {
    return change.isExpiry();
  }

  /** Returns the version of this change; see {@link Change#version}. */
  public Version version() {
    return change.version();
  }

  /** Returns the time of the change, according to the store's clock. */
  public Instant time() {
    return change.time();
  }

  /** Returns a token for resuming just after this change with {@link WatchOptions#from}. */
  public String token() {
    return change.token();
  }

  /** Returns the underlying change, which exposes the key and values as bytes. */
  public Change change() {
    return change;
  }

  @Override
  public String toString() {
    return change.toString();
  }
}
