package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Finds the end of the written data in a segment. It uses file reads instead of the mapping,
 * because some file systems allocate a page even for a mapped read of a hole, which faults when the
 * disk is full.
 */
final class WrittenBytes {
  private static final int CHUNK = 1 << 16;

  private final StorageFile file;
  private final int salt;

  WrittenBytes(StorageFile file, int salt) {
    this.file = file;
    this.salt = salt;
  }

  /** Returns the offset of the last nonzero byte in [from, to), or -1 if there is none. */
  int last(int from, int to) throws IOException {
    byte[] chunk = new byte[Math.min(CHUNK, Math.max(0, to - from))];
    for (int end = to; end > from; ) {
      int start = Math.max(from, end - chunk.length);
      int read = file.read(ByteBuffer.wrap(chunk, 0, end - start), start);
      for (int last = read - 1; last >= 0; last--) {
        if (chunk[last] != 0) {
          return start + last;
        }
      }
      end = start;
    }
    return -1;
  }

  /** Like {@link #last}, but for a reused file: counts only records with this segment's salt. */
  int lastOfRecords(int from, int to) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] chunk = new byte[CHUNK];
    for (int end = to; end - from >= RecordFormat.HEADER; ) {
      int start = Math.max(from, end - chunk.length & -8);
      int read = file.read(ByteBuffer.wrap(chunk, 0, end - start), start);
      for (int at = read - RecordFormat.HEADER & -8; at >= 0; at -= 8) {
        if (RecordFormat.isHeaderValid(chunk, at, salt, crc)) {
          long size = RecordFormat.size(RecordFormat.shape(chunk, at));
          return (int) Math.min(to, start + at + size) - 1;
        }
      }
      end = start + (start == from ? 0 : RecordFormat.HEADER - 8);
    }
    return -1;
  }
}
