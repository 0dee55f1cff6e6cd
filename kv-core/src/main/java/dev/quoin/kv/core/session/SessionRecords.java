package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import java.nio.ByteBuffer;

/**
 * The format of a standalone node's table {@code session}. Values are {@link MetaRecord}s. The key
 * "session number" (8 bytes) holds the registration time in milliseconds. The key "session number,
 * slot" (8 and 2 bytes) holds a write and its result. The slot is the sequence number modulo {@link
 * SessionWindow#SIZE}, so later writes overwrite a record instead of deleting it.
 */
final class SessionRecords {
  static final String TABLE = StoreLayout.SESSIONS;

  private static final int FIXED_BYTES = 3 * Long.BYTES;

  /**
   * The record of a write.
   *
   * @param acknowledged the client's acknowledged sequence number at the time of the write
   * @param millis the time of the write, in milliseconds since 1970
   */
  record Write(long sequence, long acknowledged, long millis, Result result) {}

  private SessionRecords() {}

  static Bytes key(long session) {
    return UnsafeBytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(session).array());
  }

  static Bytes key(long session, long sequence) {
    short slot = (short) (sequence % SessionWindow.SIZE);
    return UnsafeBytes.wrap(
        ByteBuffer.allocate(Long.BYTES + Short.BYTES).putLong(session).putShort(slot).array());
  }

  static long session(Bytes key) {
    return key.asByteBuffer().getLong();
  }

  /** Returns whether a key is that of a registration rather than a write. */
  static boolean isSession(Bytes key) {
    return key.length() == Long.BYTES;
  }

  static Bytes registration(Bytes key, long millis) {
    return MetaRecord.seal(key, ByteBuffer.allocate(Long.BYTES).putLong(millis));
  }

  static long registeredMillis(Bytes key, Bytes record) {
    return MetaRecord.open(key, record).getLong();
  }

  static Bytes write(Bytes key, Write write) {
    Bytes result = ResultCodec.encode(write.result());
    ByteBuffer fields =
        ByteBuffer.allocate(FIXED_BYTES + result.length())
            .putLong(write.sequence())
            .putLong(write.acknowledged())
            .putLong(write.millis())
            .put(UnsafeBytes.array(result), UnsafeBytes.offset(result), result.length());
    return MetaRecord.seal(key, fields);
  }

  static Write write(Bytes key, Bytes record) {
    ByteBuffer fields = MetaRecord.open(key, record);
    long sequence = fields.getLong();
    long acknowledged = fields.getLong();
    long millis = fields.getLong();
    return new Write(sequence, acknowledged, millis, ResultCodec.decode(Bytes.copyOf(fields)));
  }
}
