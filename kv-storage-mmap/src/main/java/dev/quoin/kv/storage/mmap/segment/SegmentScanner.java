package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Reads and verifies a segment's records sequentially, using file reads instead of a mapping. */
public final class SegmentScanner {
  private static final int CHUNK = 1 << 20;

  private final StorageFile file;
  private final int salt;
  private final int limit;
  private final CRC32C crc = new CRC32C();
  private byte[] chunk;

  /** The file offset of the first byte of {@code chunk}. */
  private int chunkOffset;

  private int filled;
  private int at;
  private int nextAt;

  public SegmentScanner(StorageFile file, int salt, int from, int limit) {
    this.file = file;
    this.salt = salt;
    this.limit = limit;
    this.chunkOffset = from;
    this.chunk = new byte[Math.min(CHUNK, limit)];
  }

  /** Advances to the next record. Returns false if there is no valid record at {@link #offset}. */
  public boolean next() throws IOException {
    at = nextAt;
    if (!hasValidHeader()) {
      return false;
    }
    int length = RecordFormat.length(shape());
    if (!fill(length) || sequence() == 0 || !RecordFormat.isBodyValid(chunk, at, length, crc)) {
      return false;
    }
    nextAt = at + RecordFormat.align(length);
    return true;
  }

  /** Returns whether a valid record header is at {@link #offset}, whatever follows it. */
  boolean hasValidHeader() throws IOException {
    return fill(RecordFormat.HEADER) && RecordFormat.isHeaderValid(chunk, at, salt, crc);
  }

  /** Positions the scanner so that {@link #next} reads the record at {@code offset}. */
  public void seek(int offset) {
    if (offset >= chunkOffset && offset - chunkOffset <= filled) {
      at = offset - chunkOffset;
      nextAt = at;
      return;
    }
    chunkOffset = offset;
    filled = 0;
    at = 0;
    nextAt = 0;
  }

  /** Buffers {@code length} bytes starting at {@code at}; returns false if the data ends first. */
  private boolean fill(int length) throws IOException {
    if (length > limit - offset()) {
      return false;
    }
    if (at + length <= filled) {
      return true;
    }
    chunkOffset += at;
    System.arraycopy(chunk, Math.min(at, filled), chunk, 0, Math.max(0, filled - at));
    filled = Math.max(0, filled - at);
    at = 0;
    if (length > chunk.length) {
      chunk = Arrays.copyOf(chunk, length);
    }
    int wanted = Math.min(chunk.length, limit - chunkOffset) - filled;
    filled += file.read(ByteBuffer.wrap(chunk, filled, wanted), chunkOffset + filled);
    return length <= filled;
  }

  /** Returns the offset of the current record, or of the position where {@link #next} failed. */
  public int offset() {
    return chunkOffset + at;
  }

  /** Returns the offset just past the current record and its padding. */
  public int end() {
    return chunkOffset + nextAt;
  }

  public long shape() {
    return RecordFormat.shape(chunk, at);
  }

  public long sequence() {
    return RecordFormat.sequence(chunk, at);
  }

  int flags() {
    return RecordFormat.flags(chunk, at);
  }

  public boolean is(int flag) {
    return (flags() & flag) != 0;
  }

  public byte[] array() {
    return chunk;
  }

  public int keyAt() {
    return at + RecordFormat.HEADER;
  }

  /** Returns a field of the current watermark record: 0 for the segment ID, 1 for the offset. */
  public long number(int which) {
    return RecordFormat.longAt(chunk, at + RecordFormat.HEADER + 8 * which);
  }
}
