package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Temporary copies of a damaged store's manifest and logs, patched so that RocksDB can read them.
 * The table files stay where they are. RocksDB by itself rejects a damaged manifest, and drops the
 * rest of a 32 KiB block after a damaged log record.
 */
final class PatchedCopy implements AutoCloseable {
  /** A fragment type that RocksDB does not know, so it drops just the record that contains it. */
  private static final byte UNKNOWN_TYPE = 99;

  private final FileStore files;
  private final Path directory;

  /** Creates an empty directory under {@code java.io.tmpdir}. */
  PatchedCopy(FileStore files) throws IOException {
    this.files = files;
    this.directory = Files.createTempDirectory("quoin-salvage-");
  }

  Path directory() {
    return directory;
  }

  void addManifest(Path manifest) throws IOException {
    copy(manifest, Manifest::correct);
    files.replace(
        directory.resolve(Manifest.CURRENT),
        (manifest.getFileName() + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  void addLogs(WriteAheadLogs found) throws IOException {
    for (WriteAheadLogs.Log log : found.logs()) {
      copy(log.path(), found.damage().isEmpty() ? block -> {} : PatchedCopy::coverDamage);
    }
  }

  private void copy(Path source, Consumer<ByteBuffer> patch) throws IOException {
    try (StorageFile from = files.open(source, OpenMode.READ);
        StorageFile to = files.open(directory.resolve(source.getFileName()), OpenMode.CREATE)) {
      ByteBuffer block = LogExtent.newBlock();
      for (long at = 0; LogExtent.fill(block, from, at); at += LogExtent.BLOCK_BYTES) {
        patch.accept(block);
        to.write(block, at);
      }
    }
  }

  /**
   * Turns the bytes between intact fragments into fragments that RocksDB skips. The first is a
   * whole record, too short for a batch. Without it, RocksDB would include the start of the damaged
   * record in its checksum of the next one, and fail to open.
   */
  private static void coverDamage(ByteBuffer block) {
    int lastStart = block.limit() - LogExtent.HEADER_BYTES;
    for (int at = 0; at <= lastStart; ) {
      int payload = at + LogExtent.HEADER_BYTES;
      int length = LogExtent.fragmentLength(block, at);
      if (length < 0) {
        int end = payload;
        while (end <= lastStart && LogExtent.fragmentLength(block, end) < 0) {
          end++;
        }
        length = (end > lastStart ? block.limit() : end) - payload;
        if (length < LogExtent.BATCH_HEADER_BYTES) {
          putHeader(block, at, length, LogExtent.FULL);
        } else {
          putHeader(block, at, 0, LogExtent.FULL);
          putHeader(block, payload, length - LogExtent.HEADER_BYTES, UNKNOWN_TYPE);
        }
      }
      at = payload + length;
    }
  }

  private static void putHeader(ByteBuffer block, int at, int length, int type) {
    block.putShort(at + Integer.BYTES, (short) length);
    block.put(at + LogExtent.HEADER_BYTES - 1, (byte) type);
    block.putInt(at, LogExtent.maskedChecksum(block, at, length));
  }

  @Override
  public void close() throws IOException {
    for (Path file : files.list(directory)) {
      files.delete(file);
    }
    files.delete(directory);
  }
}
