package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.ByteBuffer;

/**
 * The index by which expired entries are found. It is the keyspace with the number {@link
 * #KEYSPACE}, and gets a record in the same write as each entry that has an expiry. The key is:
 *
 * <pre>
 * 0          8             12
 * +----------+-------------+----------------------------------------------------------+
 * | not      | keyspace    | entry key. A key over 468 bytes is cut to 460 bytes plus |
 * | before   | number      | its 64-bit hash, and is stored in full as the value      |
 * +----------+-------------+----------------------------------------------------------+
 * </pre>
 *
 * <p>Numbers are big-endian. "Not before" is the expiry, rounded up to a multiple of a power of two
 * milliseconds that is at most 1/32 of the time to live. An entry that is rewritten constantly thus
 * adds about sixty records per time to live, not one per write. No record is due before it is
 * written.
 *
 * <p>A record is only a hint: the entry may have been deleted or rewritten since, in which case
 * {@code StaleRecords} finds it. A record that names the index's own keyspace refers to a lease;
 * see {@code LeaseIndex}.
 */
public final class ExpiryIndex {
  /** The keyspace number that is reserved for the index. */
  public static final int KEYSPACE = 0;

  private static final int AT_KEY = Long.BYTES + Integer.BYTES;
  private static final int MAX_KEY_BYTES = EngineLimits.GUARANTEED_KEY_BYTES - AT_KEY;
  private static final int ROUNDING_DIVISOR = 32;

  private ExpiryIndex() {}

  /** The entry that an index record points to. */
  public record Place(int keyspace, Bytes key) {}

  /** Returns the index key for an entry written at {@code now}, in milliseconds since 1970. */
  public static Bytes key(int keyspace, Bytes key, long expiresAtMillis, long now) {
    long step = Long.highestOneBit(Math.max(1, (expiresAtMillis - now) / ROUNDING_DIVISOR));
    long notBefore = Math.max(now, (expiresAtMillis + step - 1) & -step);
    boolean isCut = isCut(key);
    Bytes part = isCut ? key.slice(0, MAX_KEY_BYTES - Long.BYTES) : key;
    ByteBuffer record = ByteBuffer.allocate(AT_KEY + Math.min(key.length(), MAX_KEY_BYTES));
    record.putLong(notBefore).putInt(keyspace).put(part.asByteBuffer());
    if (isCut) {
      record.putLong(KeyHash.of(key));
    }
    return Bytes.copyOf(record.flip());
  }

  /** Returns the value of the index record: the entry's key if it was cut, or else empty. */
  public static Bytes value(Bytes key) {
    return isCut(key) ? key : Bytes.EMPTY;
  }

  /** Returns the size of the key and the value of an entry's index record. */
  public static int recordBytes(Bytes key) {
    return AT_KEY + Math.min(key.length(), MAX_KEY_BYTES) + value(key).length();
  }

  private static boolean isCut(Bytes key) {
    return key.length() > MAX_KEY_BYTES;
  }

  /**
   * Returns the range of records that are due at {@code now}, in milliseconds since 1970.
   *
   * @param from a time before which all records were removed, so the scan can skip them; or 0
   */
  public static KeyRange due(long from, long now) {
    return KeyRange.of(bound(from), bound(Math.max(from, now + 1)));
  }

  /** Returns whether a key of the index has the form above, unlike those of {@code LeaseIndex}. */
  public static boolean isTimed(Bytes record) {
    return record.byteAt(0) >= 0;
  }

  /** Returns whether a record's time is an expiry rounded up to a multiple of any power of two. */
  public static boolean isRoundedFrom(Bytes record, long expiresAtMillis) {
    long notBefore = notBefore(record);
    return notBefore >= expiresAtMillis
        && notBefore - expiresAtMillis < Long.lowestOneBit(notBefore);
  }

  /** Returns the key that precedes all records that are due at {@code millis} or later. */
  public static Bytes bound(long millis) {
    return Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(millis).flip());
  }

  /** Returns the key that precedes the records of a keyspace that are due at {@code millis}. */
  public static Bytes bound(long millis, int keyspace) {
    return Bytes.copyOf(ByteBuffer.allocate(AT_KEY).putLong(millis).putInt(keyspace).flip());
  }

  /** Returns the entry that a record points to. */
  public static Place place(Bytes record, Bytes value) {
    int keyspace = record.asByteBuffer().getInt(Long.BYTES);
    return new Place(keyspace, value.isEmpty() ? record.slice(AT_KEY, record.length()) : value);
  }

  /** Returns when a record is due, in milliseconds since 1970. */
  public static long notBefore(Bytes record) {
    return record.asByteBuffer().getLong(0);
  }
}
