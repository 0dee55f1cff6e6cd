package dev.quoin.kv;

/**
 * A key with the value and version that it had when it was read.
 *
 * @param key the key
 * @param value the value, or {@link Bytes#EMPTY} in a {@linkplain Scan#keysOnly keys-only scan}
 * @param version the version, for use in a conditional write such as {@link Keyspace#compareAndSet}
 */
public record Entry(Bytes key, Bytes value, Version version) {}
