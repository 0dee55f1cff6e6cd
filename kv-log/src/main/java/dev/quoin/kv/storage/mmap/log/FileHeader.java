package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The header of a log file. It is rewritten each time the file is reused.
 *
 * <pre>
 * 0  "QUOINLOG"
 * 8  format version
 * 12 CRC32C of all 64 bytes, computed with this field set to zero
 * 16 sequence
 * 24 previous
 * 32 base
 * 40 capacity
 * 48 previousEnd
 * 56 zeros
 * </pre>
 *
 * @param sequence the file's sequence number, which orders the files and is never reused
 * @param previous the sequence number of the previous file, or 0 if there was none
 * @param base the log position of the file's first byte
 * @param capacity the length of the file
 * @param previousEnd the position at which recovery truncated the previous file, or 0 if that file
 *     ends with a seal
 */
record FileHeader(long sequence, long previous, long base, long capacity, long previousEnd) {
  static final int BYTES = 64;
  static final int FORMAT = 1;

  private static final long MAGIC = 0x51554F494E4C4F47L;

  /** Returns the log position just past the file's last byte. */
  long limit() {
    return base + capacity;
  }

  ByteBuffer encode() {
    byte[] bytes = new byte[BYTES];
    ByteBuffer header = ByteBuffer.wrap(bytes);
    header.putLong(0, MAGIC);
    header.putInt(8, FORMAT);
    header.putLong(16, sequence);
    header.putLong(24, previous);
    header.putLong(32, base);
    header.putLong(40, capacity);
    header.putLong(48, previousEnd);
    header.putInt(12, Frame.checksumOf(bytes, 0, BYTES));
    return header;
  }

  /**
   * Decodes the header at the start of {@code source}, or returns null if it is truncated or
   * corrupt. Throws FORMAT_TOO_NEW if a newer version wrote the file.
   */
  static @Nullable FileHeader decode(ByteBuffer source, Path file) {
    if (source.limit() < BYTES) {
      return null;
    }
    byte[] bytes = new byte[BYTES];
    source.get(0, bytes);
    ByteBuffer header = ByteBuffer.wrap(bytes);
    int checksum = header.getInt(12);
    header.putInt(12, 0);
    if (header.getLong(0) != MAGIC || checksum != Frame.checksumOf(bytes, 0, BYTES)) {
      return null;
    }
    if (header.getInt(8) > FORMAT) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "%s has format %s, but this version supports up to %s; open it with a newer version"
              .formatted(file, header.getInt(8), FORMAT));
    }
    return new FileHeader(
        header.getLong(16),
        header.getLong(24),
        header.getLong(32),
        header.getLong(40),
        header.getLong(48));
  }
}
