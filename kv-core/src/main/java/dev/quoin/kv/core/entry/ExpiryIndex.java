package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.ByteBuffer;

/**
 * Where entries are found again that have expired: a keyspace of number {@link #KEYSPACE}, in which
 * a record is written together with each entry that will expire.
 *
 * <pre>
 *  0          8             12
 *  +----------+-------------+----------------------------------------------------------+
 *  | not      | number of   | key of the entry; a longer one than 468 bytes is cut to  |
 *  | before   | its keyspace| 460, its 64-bit hash follows, and it is the value        |
 *  +----------+-------------+----------------------------------------------------------+
 * </pre>
 *
 * <p>Big-endian. "Not before" is the expiry, rounded up to a power of two of milliseconds that is
 * at most a 32nd of the time the entry has: so an entry that is written again and again leaves some
 * sixty records, and not one for each write. No record is due before it is written. A record whose
 * time has come says only where to look: the entry may have gone, or been written anew with its own
 * record. A record for this keyspace itself stands for a lease: see {@code LeaseIndex}.
 */
public final class ExpiryIndex {
  /** The number of the keyspace, which no other one has. */
  public static final int KEYSPACE = 0;

  private static final int AT_KEY = Long.BYTES + Integer.BYTES;
  private static final int MAX_KEY_BYTES = EngineLimits.GUARANTEED_KEY_BYTES - AT_KEY;
  private static final int PARTS = 32;

  private ExpiryIndex() {}

  /**
   * A record.
   *
   * @param keyspace the number of the entry's keyspace
   * @param key the key of the entry
   */
  public record Place(int keyspace, Bytes key) {}

  /** Returns the key of the record of an entry that is written in the millisecond {@code now}. */
  public static Bytes key(int keyspace, Bytes key, long expiresAtMillis, long now) {
    long step = Long.highestOneBit(Math.max(1, (expiresAtMillis - now) / PARTS));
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

  /** Returns the value of the record of an entry. */
  public static Bytes value(Bytes key) {
    return isCut(key) ? key : Bytes.EMPTY;
  }

  private static boolean isCut(Bytes key) {
    return key.length() > MAX_KEY_BYTES;
  }

  /**
   * Returns the range of the records whose time has come in the millisecond {@code now}.
   *
   * @param from the time of the first one, if that is known: what was removed before it need not be
   *     gone through again; or 0
   */
  public static KeyRange due(long from, long now) {
    return KeyRange.of(bound(from), bound(Math.max(from, now + 1)));
  }

  private static Bytes bound(long millis) {
    return Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(millis).flip());
  }

  /** Returns which entry a record is of. */
  public static Place place(Bytes record, Bytes value) {
    int keyspace = record.asByteBuffer().getInt(Long.BYTES);
    return new Place(keyspace, value.isEmpty() ? record.slice(AT_KEY, record.length()) : value);
  }

  /** Returns the millisecond from which on a record is due. */
  public static long notBefore(Bytes record) {
    return record.asByteBuffer().getLong(0);
  }
}
