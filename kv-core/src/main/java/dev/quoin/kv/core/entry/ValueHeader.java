package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header in front of every value in an engine. It holds the version, timestamp and expiry of
 * the write, and a checksum that detects damage on any engine. Big-endian:
 *
 * <pre>
 * 0        1        2              10            14             22            (30)       26 (34)
 * +--------+--------+--------------+-------------+--------------+------------+----------+-------
 * | format | flags  | index        | ordinal     | timestamp    | expiry     | crc32c   | value
 * | 1      | 1: has | of the       | within that | hybrid       | only with  | of head, |
 * |        | expiry | write's log  | entry       | logical      | flag 1; ms | key and  |
 * |        |        | entry        |             | clock        | since 1970 | value    |
 * +--------+--------+--------------+-------------+--------------+------------+----------+-------
 * </pre>
 *
 * The header is written as the {@code head} of a two-part write and removed by slicing, so the
 * value is never copied.
 *
 * @param index the log index of the write, or its revision in an embedded store
 * @param ordinal the position of the write within its log entry
 * @param timestamp the time of the write, from a {@link HybridLogicalClock}
 * @param expiresAtMillis when the entry expires, in milliseconds since 1970; {@link #NEVER}; or the
 *     negated id of the lease that owns the entry. Such an entry counts as expired everywhere
 *     except where the lease is looked up, so a restored backup does not contain it
 */
public record ValueHeader(long index, int ordinal, long timestamp, long expiresAtMillis) {
  /** The expiry of an entry that never expires. */
  public static final long NEVER = 0;

  /** The length of the longest header, in bytes. */
  public static final int MAX_BYTES = 34;

  private static final int FORMAT = 1;
  private static final int FLAG_EXPIRY = 1;
  private static final int AT_INDEX = 2;
  private static final int AT_ORDINAL = 10;
  private static final int AT_TIMESTAMP = 14;
  private static final int AT_EXPIRY = 22;
  private static final int CRC_BYTES = 4;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /** Encodes the header for a write of {@code value} under {@code key}. */
  public static Bytes encode(
      long index, int ordinal, long timestamp, long expiresAtMillis, Bytes key, Bytes value) {
    boolean expires = expiresAtMillis != NEVER;
    int crcAt = expires ? AT_EXPIRY + Long.BYTES : AT_EXPIRY;
    byte[] head = new byte[crcAt + CRC_BYTES];
    head[0] = FORMAT;
    head[1] = (byte) (expires ? FLAG_EXPIRY : 0);
    LONG.set(head, AT_INDEX, index);
    INT.set(head, AT_ORDINAL, ordinal);
    LONG.set(head, AT_TIMESTAMP, timestamp);
    if (expires) {
      LONG.set(head, AT_EXPIRY, expiresAtMillis);
    }
    INT.set(
        head,
        crcAt,
        checksum(
            head,
            0,
            crcAt,
            key,
            UnsafeBytes.array(value),
            UnsafeBytes.offset(value),
            value.length()));
    return UnsafeBytes.wrap(head);
  }

  public Bytes encode(Bytes key, Bytes value) {
    return encode(index, ordinal, timestamp, expiresAtMillis, key, value);
  }

  /**
   * Verifies a stored value and returns its entry, whose value is a view of {@code stored}.
   *
   * @param keyspace the name of the keyspace, for error messages
   * @throws KvException DAMAGED or FORMAT_TOO_NEW
   */
  public static Entry read(String keyspace, Bytes key, Bytes stored) {
    int bodyAt = check(keyspace, key, stored);
    byte[] array = UnsafeBytes.array(stored);
    int start = UnsafeBytes.offset(stored);
    Version version =
        new Version(
            (long) LONG.get(array, start + AT_INDEX), (int) INT.get(array, start + AT_ORDINAL));
    return new Entry(key, stored.slice(bodyAt, stored.length()), version);
  }

  /** Like {@link #read}, but returns null if the entry has expired at {@code hybridTime}. */
  public static @Nullable Entry readUnexpired(
      String keyspace, Bytes key, Bytes stored, long hybridTime) {
    Entry entry = read(keyspace, key, stored);
    return isExpired(expiresAtMillis(stored), hybridTime) ? null : entry;
  }

  /** Returns the expiry field of a stored value that {@link #read} has verified. */
  public static long expiresAtMillis(Bytes stored) {
    return expiry(UnsafeBytes.array(stored), UnsafeBytes.offset(stored));
  }

  /** Like {@link #read}, but returns the header. */
  public static ValueHeader decode(String keyspace, Bytes key, Bytes stored) {
    check(keyspace, key, stored);
    return trusted(stored);
  }

  /** Returns the header of a stored value without verifying its checksum. */
  public static ValueHeader trusted(Bytes stored) {
    byte[] array = UnsafeBytes.array(stored);
    int start = UnsafeBytes.offset(stored);
    return new ValueHeader(
        (long) LONG.get(array, start + AT_INDEX),
        (int) INT.get(array, start + AT_ORDINAL),
        (long) LONG.get(array, start + AT_TIMESTAMP),
        expiry(array, start));
  }

  private static long expiry(byte[] array, int start) {
    return array[start + 1] == FLAG_EXPIRY ? (long) LONG.get(array, start + AT_EXPIRY) : NEVER;
  }

  /**
   * Returns the checksum of a stored value that {@link #decode} has verified. Replicas with the
   * same checksum for a key hold the same write.
   */
  public static int checksum(Bytes stored) {
    byte[] array = UnsafeBytes.array(stored);
    int start = UnsafeBytes.offset(stored);
    int at = array[start + 1] == FLAG_EXPIRY ? AT_EXPIRY + Long.BYTES : AT_EXPIRY;
    return (int) INT.get(array, start + at);
  }

  /** Returns whether a stored value starts with the format and flags of a header. */
  static boolean hasFormat(Bytes stored) {
    byte[] array = UnsafeBytes.array(stored);
    int start = UnsafeBytes.offset(stored);
    return stored.length() > 1 && array[start] == FORMAT && (array[start + 1] & ~FLAG_EXPIRY) == 0;
  }

  /** Returns this header with the given expiry, which may be {@link #NEVER}. */
  public ValueHeader expiringAt(long millis) {
    return millis == expiresAtMillis ? this : new ValueHeader(index, ordinal, timestamp, millis);
  }

  /** Returns the encoded length of this header. */
  public int bytes() {
    return expiresAtMillis == NEVER ? MAX_BYTES - Long.BYTES : MAX_BYTES;
  }

  /** Returns this header with a {@link Lifespan} applied, given the entry's current expiry. */
  public ValueHeader withLifespan(long lifespan, long current) {
    long now = HybridLogicalClock.millis(timestamp);
    return expiringAt(Lifespan.resolve(lifespan, now, current));
  }

  /** Returns this header for an entry that the given lease owns. */
  public ValueHeader ownedBy(long lease) {
    return expiringAt(-lease);
  }

  /** Returns the id of the lease that owns the entry, or 0. */
  public long lease() {
    return Math.max(0, -expiresAtMillis);
  }

  public Version version() {
    return new Version(index, ordinal);
  }

  /** Returns whether the entry has expired at the given hybrid time. */
  public boolean isExpiredAt(long hybridTime) {
    return isExpired(expiresAtMillis, hybridTime);
  }

  private static boolean isExpired(long expiresAtMillis, long hybridTime) {
    return expiresAtMillis != NEVER && HybridLogicalClock.millis(hybridTime) >= expiresAtMillis;
  }

  /** Verifies a stored value and returns the offset at which the user's value begins. */
  private static int check(String keyspace, Bytes key, Bytes stored) {
    byte[] array = UnsafeBytes.array(stored);
    int start = UnsafeBytes.offset(stored);
    int length = stored.length();
    if (length < AT_EXPIRY + CRC_BYTES) {
      throw damaged(keyspace, key, "too short for a header (" + length + " bytes)");
    }
    int flags = array[start + 1];
    int crcAt = (flags & FLAG_EXPIRY) != 0 ? AT_EXPIRY + Long.BYTES : AT_EXPIRY;
    int bodyAt = crcAt + CRC_BYTES;
    if (length < bodyAt) {
      throw damaged(keyspace, key, "too short for a header (" + length + " bytes)");
    }
    int expected = (int) INT.get(array, start + crcAt);
    int found = checksum(array, start, crcAt, key, array, start + bodyAt, length - bodyAt);
    if (found != expected) {
      throw damaged(
          keyspace, key, "the checksum is %08x (expected: %08x)".formatted(found, expected));
    }
    if (array[start] != FORMAT || (flags & ~FLAG_EXPIRY) != 0) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "keyspace %s, key %s: the value has format %s with flags %s (expected: format %s)"
              .formatted(keyspace, key, array[start], flags, FORMAT));
    }
    return bodyAt;
  }

  private static int checksum(
      byte[] head, int headAt, int headLength, Bytes key, byte[] body, int bodyAt, int bodyLength) {
    CRC32C crc = new CRC32C();
    crc.update(head, headAt, headLength);
    crc.update(UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length());
    crc.update(body, bodyAt, bodyLength);
    return (int) crc.getValue();
  }

  private static KvException damaged(String keyspace, Bytes key, String reason) {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "keyspace " + keyspace + ", key " + key + ": damaged value: " + reason);
  }
}
