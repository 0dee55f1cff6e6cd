package dev.quoin.kv;

/**
 * An {@link Entry} with a decoded key and value.
 *
 * @param key the key
 * @param value the value
 * @param version the version, for use in a conditional write
 */
public record TypedEntry<K, V>(K key, V value, Version version) {}
