package dev.quoin.kv.storage.mmap.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A record as stored in a log file: a header, the payload, and zero padding to a multiple of 8.
 *
 * <pre>
 * 0  CRC32C of the next 28 bytes
 * 4  payload length
 * 8  position
 * 16 watermark
 * 24 CRC32C of the payload
 * 28 kind
 * 32 payload
 * </pre>
 *
 * <p>The payload has a separate checksum so that it can be computed before the position is known.
 * Positions are never reused, so a header with the expected position cannot be left over from an
 * earlier use of the file.
 *
 * @param kind whether this is a caller's record or a marker
 * @param position the log position of the header
 * @param watermark the position below which the log was durable when this frame was appended
 * @param payload the caller's bytes; empty for a marker
 */
record Frame(Kind kind, long position, long watermark, Payload payload) {
  enum Kind {
    /** A record appended by a caller. */
    RECORD(0),
    /** Marks the end of a file; the log continues in the next one. */
    SEAL(1),
    /** Marks a clean close; everything before it is durable. */
    CLOSED(2);

    final int code;

    Kind(int code) {
      this.code = code;
    }

    static @Nullable Kind of(int code) {
      return switch (code) {
        case 0 -> RECORD;
        case 1 -> SEAL;
        case 2 -> CLOSED;
        default -> null;
      };
    }
  }

  /** A private copy of a payload, which can be handed to callers without copying it again. */
  static final class Payload {
    final byte[] bytes;

    private Payload(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  static final int HEADER_BYTES = 32;
  static final int ALIGNMENT = 8;

  private static final int CHECKED_HEADER_BYTES = HEADER_BYTES - Integer.BYTES;
  private static final Payload EMPTY = new Payload(new byte[0]);

  /** Returns the size of a frame with this payload length, including header and padding. */
  static int sizeOf(int length) {
    return HEADER_BYTES + ((length + ALIGNMENT - 1) & -ALIGNMENT);
  }

  long end() {
    return position + sizeOf(payload.bytes.length);
  }

  static int checksumOf(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  static void putHeader(
      byte[] target, Kind kind, int length, int payloadChecksum, long position, long watermark) {
    ByteBuffer header = ByteBuffer.wrap(target);
    header.putInt(4, length);
    header.putLong(8, position);
    header.putLong(16, watermark);
    header.putInt(24, payloadChecksum);
    header.putInt(28, kind.code);
    header.putInt(0, checksumOf(target, Integer.BYTES, CHECKED_HEADER_BYTES));
  }

  static ByteBuffer marker(Kind kind, long position, long watermark) {
    byte[] header = new byte[HEADER_BYTES];
    putHeader(header, kind, 0, checksumOf(header, 0, 0), position, watermark);
    return ByteBuffer.wrap(header);
  }

  /**
   * Copies the frame at {@code offset} out of a mapped file and verifies the copy, which makes
   * concurrent writes to the file harmless.
   *
   * @param base the log position of the mapping's first byte
   * @return the frame, or {@code null} if there is no valid frame at that offset
   */
  static @Nullable Frame read(ByteBuffer view, long base, int offset) {
    if (offset < 0 || offset > view.limit() - HEADER_BYTES) {
      return null;
    }
    byte[] bytes = new byte[HEADER_BYTES];
    view.get(offset, bytes);
    ByteBuffer header = ByteBuffer.wrap(bytes);
    int length = header.getInt(4);
    Kind kind = Kind.of(header.getInt(28));
    if (header.getLong(8) != base + offset
        || header.getInt(0) != checksumOf(bytes, Integer.BYTES, CHECKED_HEADER_BYTES)
        || kind == null
        || length < 0
        || length > view.limit() - offset - HEADER_BYTES) {
      return null;
    }
    Payload payload = EMPTY;
    if (length > 0) {
      payload = new Payload(new byte[length]);
      view.get(offset + HEADER_BYTES, payload.bytes);
    }
    if (checksumOf(payload.bytes, 0, length) != header.getInt(24)) {
      return null;
    }
    return new Frame(kind, base + offset, header.getLong(16), payload);
  }
}
