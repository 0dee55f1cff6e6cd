package dev.quoin.kv.records;

/**
 * A row of a {@link Table} with its key.
 *
 * @param key the key
 * @param value the row
 */
public record Row<K, V>(K key, V value) {}
