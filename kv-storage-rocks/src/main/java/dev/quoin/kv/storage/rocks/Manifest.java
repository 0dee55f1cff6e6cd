package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds and corrects single damaged bytes in the manifest, RocksDB's list of tables and files,
 * which has the {@linkplain LogExtent format of a log}. RocksDB takes a damaged length in the last
 * block for an unfinished write, and would then delete the files that the remaining records list.
 */
final class Manifest {
  static final String CURRENT = "CURRENT";

  private static final Pattern NAME = Pattern.compile("MANIFEST-\\d+");
  private static final int CRC32C_POLYNOMIAL = 0x82f63b78;
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int SECTOR_BYTES = 512;

  private Manifest() {}

  /** Returns the manifest that {@value #CURRENT} names, or null if there is no such file. */
  static @Nullable Path current(FileStore files, Path directory) throws IOException {
    Path pointer = directory.resolve(CURRENT);
    String name =
        files.exists(pointer) ? new String(files.readAll(pointer), StandardCharsets.US_ASCII) : "";
    return list(files, directory).stream()
        .filter(file -> name.equals(file.getFileName() + "\n"))
        .findAny()
        .orElse(null);
  }

  /** Returns all manifests in a directory, sorted by name. */
  static List<Path> list(FileStore files, Path directory) throws IOException {
    return files.list(directory).stream()
        .filter(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())
        .toList();
  }

  static long number(Path manifest) {
    String name = String.valueOf(manifest.getFileName());
    return Long.parseLong(name.substring(name.indexOf('-') + 1));
  }

  static boolean hasDamagedByte(FileStore files, Path manifest) throws IOException {
    try (StorageFile file = files.open(manifest, OpenMode.READ)) {
      ByteBuffer block = LogExtent.newBlock();
      for (long at = 0; LogExtent.fill(block, file, at); at += LogExtent.BLOCK_BYTES) {
        if (correct(block)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Corrects the fragments of a block that have one wrong byte, and returns whether any had. */
  static boolean correct(ByteBuffer block) {
    boolean corrected = false;
    for (int at = 0;
        block.limit() - at >= LogExtent.HEADER_BYTES;
        at += LogExtent.HEADER_BYTES + length(block, at)) {
      if (LogExtent.fragmentLength(block, at) < 0) {
        if (!correctHeader(block, at) && !correctContent(block, at)) {
          break;
        }
        corrected = true;
      }
    }
    return corrected;
  }

  private static boolean correctHeader(ByteBuffer block, int fragment) {
    for (int at = fragment; at < fragment + TYPE_OFFSET; at++) {
      byte found = block.get(at);
      // A dropped sector that starts within the header would have taken the record's type too.
      boolean isKept = at % SECTOR_BYTES != 0 && mayBeUnwritten(found, at);
      for (int value = 0; value <= 0xff && !isKept; value++) {
        if (LogExtent.fragmentLength(block.put(at, (byte) value), fragment) >= 0) {
          return true;
        }
      }
      block.put(at, found);
    }
    return false;
  }

  /** A CRC is linear, so running its error backwards yields the wrong bits at the wrong byte. */
  private static boolean correctContent(ByteBuffer block, int fragment) {
    int end = fragment + LogExtent.HEADER_BYTES + length(block, fragment);
    if (end > block.limit()) {
      return false;
    }
    int error = LogExtent.checksumError(block, fragment, length(block, fragment));
    for (int at = end - 1; at >= fragment + TYPE_OFFSET; at--) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        error = error < 0 ? ((error ^ CRC32C_POLYNOMIAL) << 1) | 1 : error << 1;
      }
      if (error > 0 && error <= 0xff && !mayBeUnwritten(block.get(at), at)) {
        block.put(at, (byte) (block.get(at) ^ error));
        return true;
      }
    }
    return false;
  }

  /** Returns whether a byte may be a record's only one in a sector that a power loss dropped. */
  private static boolean mayBeUnwritten(byte value, int offset) {
    return value == 0 && (offset + 1) % SECTOR_BYTES <= 1;
  }

  private static int length(ByteBuffer block, int fragment) {
    return Short.toUnsignedInt(block.getShort(fragment + LENGTH_OFFSET));
  }
}
