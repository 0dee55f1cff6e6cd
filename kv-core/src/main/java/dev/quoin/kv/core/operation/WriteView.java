package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import org.jspecify.annotations.Nullable;

/**
 * What a command sees of a store and changes in it, while nobody else writes what it concerns. For
 * one thread. Keyspaces go by their number.
 */
public interface WriteView {
  /** The maximum number of bytes that the commands of one log entry may change. */
  long MAX_LOG_ENTRY_BYTES = 24L << 20;

  /** Returns the header of what the command writes; it never expires. */
  ValueHeader stamp();

  /** Returns an entry, or null if it is absent or has expired. */
  @Nullable StoredEntry find(int keyspace, Bytes key);

  /** Returns whether there is an entry, which may be damaged where the view can tell. */
  default boolean has(int keyspace, Bytes key) {
    return find(keyspace, key) != null;
  }

  /** Returns whether so many further changes fit in, with so many bytes of keys and values. */
  boolean hasRoom(int count, long keysAndValues);

  /** Writes an entry. */
  void put(int keyspace, Bytes key, Bytes value, ValueHeader header);

  /**
   * Writes an entry with the command's stamp, and records its expiry in the expiry index.
   *
   * @param before the current entry; needed only if {@code lifespan} is {@link Lifespan#KEPT}
   * @return the new version, or null if the changes do not fit
   */
  default @Nullable Version write(
      int keyspace, Bytes key, Bytes value, long lifespan, @Nullable StoredEntry before) {
    boolean isIndexed = Lifespan.isIndexed(lifespan);
    long bytes = (long) key.length() + value.length();
    if (!(isIndexed ? hasRoom(2, bytes + key.length()) : hasRoom(1, bytes))) {
      return null;
    }
    long current = before == null ? ValueHeader.NEVER : before.header().expiresAtMillis();
    ValueHeader stamp = stamp();
    ValueHeader header = stamp.living(lifespan, current);
    put(keyspace, key, value, header);
    if (isIndexed) {
      long now = HybridLogicalClock.millis(stamp.timestamp());
      Bytes record = ExpiryIndex.key(keyspace, key, header.expiresAtMillis(), now);
      put(ExpiryIndex.KEYSPACE, record, ExpiryIndex.value(key), stamp);
    }
    return stamp.version();
  }

  /** Removes an entry if it is there. */
  void remove(int keyspace, Bytes key);

  /** Returns the keys of a range, in order, also of entries that have expired. */
  Keys keys(int keyspace, KeyRange range);

  /** Returns what the entries of a range are like, without those that have expired. */
  Result.Measured measure(int keyspace, KeyRange range);

  /** The keys of a range. For one thread. */
  interface Keys extends AutoCloseable {
    /** Goes to the next key; returns whether there is one. */
    boolean next();

    /** Returns the key. */
    Bytes key();

    /** Returns whether its entry has expired. */
    boolean isExpired();

    @Override
    void close();
  }
}
