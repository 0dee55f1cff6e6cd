package dev.quoin.kv.storage.mmap.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header at the start of a segment file.
 *
 * @param id the segment's ID, which is never reused
 * @param ordered whether the records are sorted by key
 * @param reused whether the file previously held another segment, whose stale records may follow
 *     this segment's
 * @param birthSequence no tombstone with a sequence number up to this one hides a record in this
 *     segment. For a log segment, it precedes the first record. For compaction output, it is the
 *     last sequence number when copying began, since only records live at that time were copied
 */
public record SegmentHeader(long id, boolean ordered, boolean reused, long birthSequence) {
  public static final int BYTES = 40;

  static final int CHECKSUM_AT = 32;
  private static final int ORDERED = 1;
  private static final int REUSED = 2;
  private static final long MAGIC = 0x51_55_4F_49_4E_53_45_47L; // QUOINSEG

  public SegmentHeader(long id, boolean ordered, long birthSequence) {
    this(id, ordered, false, birthSequence);
  }

  SegmentHeader asReused() {
    return new SegmentHeader(id, ordered, true, birthSequence);
  }

  ByteBuffer encode() {
    ByteBuffer header = ByteBuffer.allocate(BYTES);
    header
        .putLong(MAGIC)
        .putInt(Manifest.FORMAT)
        .putInt((ordered ? ORDERED : 0) | (reused ? REUSED : 0));
    header.putLong(id).putLong(birthSequence);
    header.putInt(checksum(header.array()));
    return header.clear();
  }

  /** Decodes a header, or returns null if it is corrupt or has a different segment ID. */
  public static @Nullable SegmentHeader decode(byte[] bytes, long id) {
    ByteBuffer header = ByteBuffer.wrap(bytes);
    if (bytes.length < BYTES
        || header.getInt(CHECKSUM_AT) != checksum(bytes)
        || header.getLong(0) != MAGIC
        || header.getLong(16) != id) {
      return null;
    }
    int flags = header.getInt(12);
    return new SegmentHeader(id, (flags & ORDERED) != 0, (flags & REUSED) != 0, header.getLong(24));
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CHECKSUM_AT);
    return (int) crc.getValue();
  }
}
