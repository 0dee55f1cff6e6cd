package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import java.nio.ByteBuffer;

/**
 * The records of sessions in the table {@code session}, each in the frame of a {@link MetaRecord}:
 * under the session's number (8 bytes) the millisecond at which it was registered, and under number
 * and place (8 and 2 bytes) a write and its result. The place of a write is its sequence modulo
 * {@link SessionWindow#SIZE}, so that its record is overwritten by that of a later one and never
 * removed.
 */
final class SessionRecords {
  /** The name of the table. */
  static final String TABLE = StoreLayout.SESSIONS;

  private static final int FIXED_BYTES = 3 * Long.BYTES;

  /**
   * What is remembered of a write.
   *
   * @param sequence its number
   * @param acknowledged what the client was known to have seen when it was written
   * @param millis when that was, in milliseconds since 1970
   * @param result what became of it
   */
  record Write(long sequence, long acknowledged, long millis, Result result) {}

  private SessionRecords() {}

  static Bytes key(long session) {
    return UnsafeBytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(session).array());
  }

  static Bytes key(long session, long sequence) {
    short place = (short) (sequence % SessionWindow.SIZE);
    return UnsafeBytes.wrap(
        ByteBuffer.allocate(Long.BYTES + Short.BYTES).putLong(session).putShort(place).array());
  }

  /** Returns the session whose record has this key. */
  static long session(Bytes key) {
    return key.asByteBuffer().getLong();
  }

  /** Returns whether this is the key of a session, and not of a write. */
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
            .put(result.asByteBuffer());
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
