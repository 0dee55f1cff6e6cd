package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The {@code FIRST} file, which holds the sequence number of the log's first file (8 bytes) and its
 * CRC32C (4 bytes). Files with lower numbers count as dropped, even if they reappear after a crash.
 */
final class FirstFileMarker {
  static final String NAME = "FIRST";

  private static final int BYTES = 12;

  private FirstFileMarker() {}

  static void write(FileStore files, Path directory, long sequence) throws IOException {
    ByteBuffer mark = ByteBuffer.allocate(BYTES).putLong(0, sequence);
    mark.putInt(8, Frame.checksumOf(mark.array(), 0, 8));
    files.replace(directory.resolve(NAME), mark.array());
  }

  static long read(FileStore files, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!files.exists(file)) {
      throw KvException.notApplied(ErrorCode.DAMAGED, file + " is missing");
    }
    ByteBuffer mark = ByteBuffer.wrap(files.readAll(file));
    if (mark.limit() != BYTES || mark.getInt(8) != Frame.checksumOf(mark.array(), 0, 8)) {
      throw KvException.notApplied(ErrorCode.DAMAGED, file + " is damaged: checksum mismatch");
    }
    return mark.getLong(0);
  }
}
