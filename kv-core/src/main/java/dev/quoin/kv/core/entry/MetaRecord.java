package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The frame of the store's internal records: a format byte, the fields, and a big-endian CRC32C of
 * the key and the record.
 */
public final class MetaRecord {
  /** The name of the table that holds the store's metadata. */
  public static final String TABLE = "meta";

  /** The key of the record that identifies an embedded store in its backups. */
  public static final Bytes IDENTITY = Bytes.utf8("identity");

  private static final int FORMAT = 1;

  /** The same layout as {@link #FORMAT}, but rejected by releases without expiry support. */
  private static final int FORMAT_WITH_EXPIRY = 2;

  private static final int FRAME_BYTES = 5;

  private MetaRecord() {}

  /** Returns a record that contains the bytes before the position of {@code fields}. */
  public static Bytes seal(Bytes key, ByteBuffer fields) {
    return seal(key, fields, FORMAT);
  }

  public static Bytes seal(Bytes key, Bytes fields) {
    return seal(key, fields.asByteBuffer().position(fields.length()));
  }

  /** Seals a record that makes releases without expiry support reject the store. */
  static Bytes sealWithExpiry(Bytes key, ByteBuffer fields) {
    return seal(key, fields, FORMAT_WITH_EXPIRY);
  }

  private static Bytes seal(Bytes key, ByteBuffer fields, int format) {
    fields.flip();
    ByteBuffer record = ByteBuffer.allocate(fields.remaining() + FRAME_BYTES);
    record.put((byte) format).put(fields);
    record.putInt(checksum(key, record.array(), record.position()));
    return UnsafeBytes.wrap(record.array());
  }

  /** Verifies a record and returns its fields. Throws DAMAGED or FORMAT_TOO_NEW. */
  public static ByteBuffer open(Bytes key, Bytes record) {
    int end = record.length() - Integer.BYTES;
    byte[] content = record.toByteArray();
    if (end < 1 || ByteBuffer.wrap(content).getInt(end) != checksum(key, content, end)) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, "checksum mismatch in the store's internal record " + key);
    }
    if (content[0] != FORMAT && content[0] != FORMAT_WITH_EXPIRY) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "the store's internal record %s has format %s (expected: <= %s); open the store with a newer release"
              .formatted(key, content[0], FORMAT_WITH_EXPIRY));
    }
    return ByteBuffer.wrap(content, 1, end - 1).slice();
  }

  private static int checksum(Bytes key, byte[] record, int length) {
    CRC32C crc = new CRC32C();
    crc.update(UnsafeBytes.array(key), UnsafeBytes.offset(key), key.length());
    crc.update(record, 0, length);
    return (int) crc.getValue();
  }
}
