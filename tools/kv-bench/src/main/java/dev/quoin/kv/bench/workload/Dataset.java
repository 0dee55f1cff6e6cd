package dev.quoin.kv.bench.workload;

import dev.quoin.kv.UnsafeBytes;

/**
 * The keys and values of a run, numbered by an ordinal in key order. Each key has a series of
 * values, its versions, which start at 1. Thread-safe.
 */
public interface Dataset {
  long entries();

  /** Returns the mean key size. */
  int keyBytes();

  /** Returns the mean value size. */
  int valueBytes();

  int maxValueBytes();

  /** Returns whether all keys, and all values, have the same size. */
  default boolean isUniform() {
    return false;
  }

  /** Returns a new array with the key of an ordinal. */
  byte[] key(long ordinal);

  /** Returns a new array with a key that does not exist and sorts near the key of an ordinal. */
  byte[] missingKey(long ordinal);

  /** Returns the ordinal of a key, or -1 if it has none. The ordinal is probably {@code guess}. */
  long ordinal(byte[] key, int offset, int length, long guess);

  /** Returns a new array with the given version of an ordinal's value. */
  byte[] value(long ordinal, int version);

  /** Returns whether the entry of an ordinal is written with an expiry. */
  default boolean expires(long ordinal) {
    return false;
  }

  /** Returns whether every byte equals that of {@link #value}. */
  boolean isValue(long ordinal, int version, byte[] array, int offset, int length);

  /** Returns the same data with at most {@code count} entries. */
  Dataset first(long count);

  /**
   * Throws unless the bytes are one of the versions from {@code oldest} to {@code newest}. A length
   * below 0 stands for an absent key.
   */
  default void check(long ordinal, int oldest, int newest, byte[] array, int offset, int length) {
    if (length < 0) {
      throw new IllegalStateException("key " + name(ordinal) + " was written, but has no value");
    }
    for (int version = oldest; version <= newest; version++) {
      if (isValue(ordinal, version, array, offset, length)) {
        return;
      }
    }
    for (int version = 1; version < oldest; version++) {
      if (isValue(ordinal, version, array, offset, length)) {
        throw new IllegalStateException(
            "wrong value for key %s: it is stale, because a later write has replaced it"
                .formatted(name(ordinal)));
      }
    }
    throw new IllegalStateException(
        "wrong value for key %s: the %s bytes read are not the value last written"
            .formatted(name(ordinal), length));
  }

  /** Returns the key of an ordinal for a message. */
  default String name(long ordinal) {
    return UnsafeBytes.wrap(key(ordinal)).toString();
  }
}
