package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.EngineLimits;
import org.jspecify.annotations.Nullable;

/**
 * The view through which an operation reads and changes a store, while no other write can touch its
 * keys. Keyspaces are identified by number. Not thread-safe.
 */
public interface WriteView {
  /** The maximum number of bytes that the commands of one log entry may change. */
  long MAX_LOG_ENTRY_BYTES = 24L << 20;

  /** What a change counts toward that maximum, in addition to its key and value. */
  int CHANGE_BYTES = 64;

  /**
   * Returns what a key counts in {@link #hasRoom}. A shard that is being split also stores a list
   * of the changed keys, for which that method adds at most 480 bytes per change. The rest of a
   * longer key therefore counts twice.
   */
  static int countedBytes(Bytes key) {
    return key.length() + Math.max(0, key.length() - EngineLimits.GUARANTEED_KEY_BYTES);
  }

  /** Returns the header for the command's writes, without an expiry. */
  ValueHeader stamp();

  /** Returns an entry, or null if it is absent or has expired. */
  @Nullable StoredEntry find(int keyspace, Bytes key);

  /** Like {@link #find}, for a caller that does not need the value. */
  default @Nullable ValueHeader header(int keyspace, Bytes key) {
    return StoredEntry.headerOf(find(keyspace, key));
  }

  /**
   * Reports that the command holds this many bytes of stored values that it has not written yet.
   * May wait for memory. Only an embedded store may reject them, by throwing a KvException.
   */
  default void hold(long bytes) {}

  /** Returns whether an entry exists. A view may count a damaged entry as existing. */
  default boolean has(int keyspace, Bytes key) {
    return find(keyspace, key) != null;
  }

  /**
   * Returns whether {@code count} more changes fit, given the total size of values and {@linkplain
   * #countedBytes keys}. Replicas of all releases must agree on the answer, so callers must not
   * change how they count.
   */
  boolean hasRoom(int count, long keysAndValues);

  void put(int keyspace, Bytes key, Bytes value, ValueHeader header);

  /**
   * Writes an entry with the command's stamp, and records its expiry in the expiry index.
   *
   * @param before the current entry's header; needed only if {@code lifespan} is {@link
   *     Lifespan#KEPT}
   * @return the new version, or null if the changes do not fit
   */
  default @Nullable Version write(
      int keyspace, Bytes key, Bytes value, long lifespan, @Nullable ValueHeader before) {
    boolean isIndexed = Lifespan.isIndexed(lifespan);
    long bytes = (long) countedBytes(key) + value.length();
    if (!(isIndexed ? hasRoom(2, bytes + key.length()) : hasRoom(1, bytes))) {
      return null;
    }
    ValueHeader stamp = stamp();
    write(keyspace, key, value, lifespan, before, stamp);
    return stamp.version();
  }

  /** Writes an entry for which the caller has checked {@link #hasRoom}, with the given stamp. */
  default void write(
      int keyspace,
      Bytes key,
      Bytes value,
      long lifespan,
      @Nullable ValueHeader before,
      ValueHeader stamp) {
    long current = before == null ? ValueHeader.NEVER : before.expiresAtMillis();
    ValueHeader header = stamp.withLifespan(lifespan, current);
    put(keyspace, key, value, header);
    if (Lifespan.isIndexed(lifespan)) {
      long now = HybridLogicalClock.millis(stamp.timestamp());
      Bytes record = ExpiryIndex.key(keyspace, key, header.expiresAtMillis(), now);
      put(ExpiryIndex.KEYSPACE, record, ExpiryIndex.value(key), stamp);
    }
  }

  /** Deletes an entry if it exists. */
  void remove(int keyspace, Bytes key);

  /** Returns the keys of a range in order, including those of expired entries. */
  Keys keys(int keyspace, KeyRange range);

  /**
   * Returns the count and digest of the unexpired entries in a range. It may stop once it has found
   * more than {@code maxCount}.
   */
  Result.Measured measure(int keyspace, KeyRange range, long maxCount);

  /** A cursor over the keys of a range. Not thread-safe. */
  interface Keys extends AutoCloseable {
    /** Advances to the next key. Returns false at the end. */
    boolean next();

    Bytes key();

    /** Returns whether the current entry has expired. */
    boolean isExpired();

    /** Returns the length of the entry's value, or 0 if an embedded store has not read it. */
    int valueBytes();

    @Override
    void close();
  }
}
