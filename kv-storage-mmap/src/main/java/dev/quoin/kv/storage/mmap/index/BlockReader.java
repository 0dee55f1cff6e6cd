package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a file written by {@link BlockWriter}, verifying the checksum of each block. */
final class BlockReader {
  private final StorageFile file;
  private final ByteBuffer block =
      ByteBuffer.allocate(BlockWriter.HEADER + BlockWriter.BLOCK).limit(0);
  private long position;
  private int number;

  BlockReader(StorageFile file) {
    this.file = file;
  }

  long getLong() throws IOException {
    need(Long.BYTES);
    return block.getLong();
  }

  long[] getLongs(int count) throws IOException {
    long[] values = new long[count];
    int done = 0;
    while (done < count) {
      need(Long.BYTES);
      int part = Math.min(count - done, block.remaining() / Long.BYTES);
      block.asLongBuffer().get(values, done, part);
      block.position(block.position() + part * Long.BYTES);
      done += part;
    }
    return values;
  }

  byte[] getBytes(int length) throws IOException {
    byte[] bytes = new byte[length];
    need(length);
    block.get(bytes);
    return bytes;
  }

  private void need(int length) throws IOException {
    if (block.remaining() == 0 && length > 0) {
      fill();
    }
    if (block.remaining() < length) {
      throw new IOException("block " + (number - 1) + " of the index file ends unexpectedly");
    }
  }

  private void fill() throws IOException {
    block.clear().limit(BlockWriter.HEADER);
    int read = file.read(block, position);
    int length = read < BlockWriter.HEADER ? -1 : block.getInt(0);
    if (length <= 0 || length > BlockWriter.BLOCK) {
      throw new IOException("block " + number + " of the index file has an invalid length");
    }
    block.limit(BlockWriter.HEADER + length);
    read = file.read(block, position + BlockWriter.HEADER);
    if (read < length || block.getInt(4) != BlockWriter.checksum(number, block.array(), length)) {
      throw new IOException("checksum mismatch in block " + number + " of the index file");
    }
    position += BlockWriter.HEADER + length;
    number++;
    block.position(BlockWriter.HEADER);
  }
}
