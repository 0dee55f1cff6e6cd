package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import org.jspecify.annotations.Nullable;

/** A precondition of a {@link Request.Transact}. Immutable. */
public sealed interface Check {
  /** Returns the name of the keyspace. */
  String keyspace();

  /** A check of one entry. */
  sealed interface OfKey extends Check {
    /** Returns the key of the entry. */
    Bytes key();
  }

  /**
   * Requires that an entry has a given version, or is absent.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param version the expected version, or null if the entry must be absent
   */
  record Unchanged(String keyspace, Bytes key, @Nullable Version version) implements OfKey {}

  /**
   * Requires that an entry is a counter within bounds. An absent entry counts as 0, and a value
   * that is not a 64-bit decimal integer fails the check.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param min the least value that passes
   * @param max the greatest value that passes
   */
  record CounterBetween(String keyspace, Bytes key, long min, long max) implements OfKey {}

  /**
   * Requires that no entry of a range was added, changed or deleted since the range was read.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   * @param count the expected number of entries
   * @param digest the expected sum of their {@linkplain Check#digest(Entry) digests}
   */
  record RangeUnchanged(String keyspace, KeyRange range, long count, long digest)
      implements Check {}

  /** Returns the digest of an entry's key and version. */
  static long digest(Entry entry) {
    return digest(entry.key(), entry.version());
  }

  /** Returns the digest of a key and version. The function is part of the protocol and is fixed. */
  static long digest(Bytes key, Version version) {
    long hash = 0xCBF29CE484222325L;
    for (int i = 0; i < key.length(); i++) {
      hash = (hash ^ (key.byteAt(i) & 0xFF)) * 0x100000001B3L;
    }
    return mixed(mixed(hash ^ version.index()) + version.ordinal());
  }

  private static long mixed(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
