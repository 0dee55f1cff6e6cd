package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** A change to a cache. Its key and values are deserialized on each access. */
final class Event<K, V> extends CacheEntryEvent<K, V> {
  private static final long serialVersionUID = 1L;

  private final transient StoredEntries<K, V> entries;
  private final transient Bytes key;
  private final transient @Nullable Bytes before;
  private final transient @Nullable Bytes after;

  Event(
      Cache<K, V> source,
      EventType type,
      StoredEntries<K, V> entries,
      Bytes key,
      @Nullable Bytes before,
      @Nullable Bytes after) {
    super(source, type);
    this.entries = entries;
    this.key = key;
    this.before = before;
    this.after = after;
  }

  @Override
  public K getKey() {
    return entries.decodeKey(key);
  }

  /** Returns the new value, or the old one if the entry was removed or has expired. */
  @Override
  public @Nullable V getValue() {
    return after == null ? getOldValue() : entries.decodeValue(after);
  }

  @Override
  public @Nullable V getOldValue() {
    return before == null ? null : entries.decodeValue(before);
  }

  @Override
  public boolean isOldValueAvailable() {
    return before != null;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Resources.unwrap(this, type);
  }
}
