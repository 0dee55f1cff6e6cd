package dev.quoin.kv.jcache;

import javax.cache.Cache;

/**
 * A key with the value that it had when it was read.
 *
 * @param <K> the type of the key
 * @param <V> the type of the value
 */
public final class QuoinCacheEntry<K, V> implements Cache.Entry<K, V> {
  private final K key;
  private final V value;

  QuoinCacheEntry(K key, V value) {
    this.key = key;
    this.value = value;
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  public V getValue() {
    return value;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Resources.unwrap(this, type);
  }

  @Override
  public String toString() {
    return key + "=" + value;
  }
}
