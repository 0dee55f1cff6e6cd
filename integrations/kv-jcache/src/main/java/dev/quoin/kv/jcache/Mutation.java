package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import java.util.function.Function;
import javax.cache.processor.MutableEntry;
import org.jspecify.annotations.Nullable;

/** One attempt of an operation on a key: the state that it found, and what it wants to do. */
final class Mutation<K, V> implements MutableEntry<K, V> {
  enum Action {
    NONE,
    ACCESS,
    LOAD,
    SET,
    REMOVE
  }

  private final K key;
  private final StoredEntries<K, V> entries;
  private final boolean existed;
  private final Function<K, @Nullable V> loader;
  private Action action = Action.NONE;
  private boolean isLoaded;

  /** The serialized value after the action, or null if there is none. */
  private @Nullable Bytes encoded;

  /** The same value, unless it cannot be deserialized. */
  private @Nullable V value;

  /** The {@code loader} returns null unless the cache reads through. */
  Mutation(
      K key,
      StoredEntries.Found<V> found,
      StoredEntries<K, V> entries,
      Function<K, @Nullable V> loader) {
    this.key = key;
    this.entries = entries;
    this.existed = found.value() != null;
    this.encoded = found.value();
    this.value = found.decoded();
    this.loader = loader;
  }

  Action action() {
    return action;
  }

  boolean existed() {
    return existed;
  }

  @Nullable Bytes encoded() {
    return encoded;
  }

  /** Returns the current value, without loading it or counting as an access. */
  @Nullable V peek() {
    if (value == null && encoded != null) {
      value = entries.decodeValue(encoded);
    }
    return value;
  }

  /** Returns whether the current value equals {@code expected}, which counts as an access. */
  boolean holds(V expected) {
    return exists() && expected.equals(getValue());
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  public boolean exists() {
    return encoded != null;
  }

  @Override
  public @Nullable V getValue() {
    if (action == Action.NONE && existed) {
      action = Action.ACCESS;
    } else if (action == Action.NONE) {
      V loaded = loader.apply(key);
      if (loaded != null) {
        load(loaded);
      }
    }
    return peek();
  }

  /** Stores a value that comes from the loader, and so is not written through. */
  void load(V loaded) {
    setValue(loaded);
    action = Action.LOAD;
    isLoaded = true;
  }

  @Override
  public void setValue(V newValue) {
    set(newValue, entries.encodeOrEvict(key, newValue));
  }

  /** Like {@link #setValue}, but fails unless the value can be stored. */
  void store(V newValue) {
    set(newValue, entries.encodeValue(key, newValue));
  }

  private void set(V newValue, Bytes bytes) {
    encoded = bytes;
    value = newValue;
    action = Action.SET;
  }

  @Override
  public void remove() {
    // The writer need not delete what this attempt has only just created.
    action = !existed && !isLoaded && encoded != null ? Action.NONE : Action.REMOVE;
    encoded = null;
    value = null;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Resources.unwrap(this, type);
  }
}
