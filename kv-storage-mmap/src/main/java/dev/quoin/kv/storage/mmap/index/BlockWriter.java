package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes longs and byte arrays to a file in blocks. Each block consists of its length, a CRC32C of
 * its block number and content, and the content.
 */
final class BlockWriter {
  /** The largest block that a reader accepts. */
  static final int MAX_BLOCK = 1 << 20;

  /** Small, because all shards of a node may be saving at once. The longest key must fit. */
  private static final int BLOCK = 128 << 10;

  static final int HEADER = 8;

  private final StorageFile file;
  private final ByteBuffer block = ByteBuffer.allocate(HEADER + BLOCK).position(HEADER);
  private long position;
  private int number;

  BlockWriter(StorageFile file) {
    this.file = file;
  }

  void putLong(long value) throws IOException {
    if (block.remaining() < Long.BYTES) {
      flush();
    }
    block.putLong(value);
  }

  void putLongs(long[] values, int count) throws IOException {
    int done = 0;
    while (done < count) {
      if (block.remaining() < Long.BYTES) {
        flush();
      }
      int part = Math.min(count - done, block.remaining() / Long.BYTES);
      block.asLongBuffer().put(values, done, part);
      block.position(block.position() + part * Long.BYTES);
      done += part;
    }
  }

  void putBytes(byte[] bytes) throws IOException {
    if (block.remaining() < bytes.length) {
      flush();
    }
    block.put(bytes);
  }

  void finish() throws IOException {
    flush();
  }

  private void flush() throws IOException {
    int length = block.position() - HEADER;
    block.putInt(0, length).putInt(4, checksum(number, block.array(), length));
    block.flip();
    file.write(block, position);
    position += HEADER + length;
    number++;
    block.clear().position(HEADER);
  }

  static int checksum(int number, byte[] block, int length) {
    CRC32C crc = new CRC32C();
    crc.update(number);
    crc.update(number >>> 8);
    crc.update(number >>> 16);
    crc.update(block, HEADER, length);
    return (int) crc.getValue();
  }
}
