package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The intact prefix of a RocksDB write-ahead log.
 *
 * <p>A log is a sequence of 32 KiB blocks. A record is one fragment, or several if it spans blocks.
 * A fragment consists of a masked CRC-32C, a length, a type and the payload. A record's payload is
 * a write batch, which starts with its first sequence number and its number of writes.
 *
 * @param first the sequence number of the first record, or {@link #NONE}
 * @param next the sequence number that follows the last intact record, or {@link #NONE}
 * @param end the file offset at which the last intact record ends
 */
record LogExtent(long first, long next, long end) {
  /** The sequence number reported for a log without records. */
  static final long NONE = -1;

  static final int BLOCK_BYTES = 32 << 10;

  static final int HEADER_BYTES = 7;
  static final int BATCH_HEADER_BYTES = 12;
  private static final int CRC_MASK = 0xa282ead8;

  static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  static final int LAST = 4;

  static LogExtent of(StorageFile log) throws IOException {
    ByteBuffer block = newBlock();
    ByteBuffer batch = ByteBuffer.allocate(BATCH_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    LogExtent found = new LogExtent(NONE, NONE, 0);
    boolean unfinished = false;
    for (long blockStart = 0; fill(block, log, blockStart); blockStart += BLOCK_BYTES) {
      int offset = 0;
      while (block.limit() - offset >= HEADER_BYTES) {
        int length = fragmentLength(block, offset);
        int type = block.get(offset + 6);
        boolean begins = type == FULL || type == FIRST;
        boolean continues = type == MIDDLE || type == LAST;
        if (length < 0 || (begins && unfinished) || (continues && !unfinished)) {
          return found;
        }
        if (begins) {
          batch.clear();
        }
        for (int i = 0; i < length && batch.hasRemaining(); i++) {
          batch.put(block.get(offset + HEADER_BYTES + i));
        }
        offset += HEADER_BYTES + length;
        unfinished = type == FIRST || type == MIDDLE;
        if (type == FULL || type == LAST) {
          if (batch.hasRemaining()) {
            return found;
          }
          found = found.with(batch, blockStart + offset);
        } else if (!unfinished) {
          // Other record types contain no write batch.
          found = new LogExtent(found.first, found.next, blockStart + offset);
        }
      }
    }
    return found;
  }

  /**
   * Returns whether a record that starts at or after offset {@code from} has a sequence number of
   * at most {@code sequence}. Record boundaries are unknown after corruption, so every offset is
   * tried.
   */
  static boolean hasRecordFrom(StorageFile log, long from, long sequence) throws IOException {
    ByteBuffer block = newBlock();
    if (fill(block, log, from) && startsWithDamagedRecord(block, sequence)) {
      return true;
    }
    int offset = (int) (from % BLOCK_BYTES) + 1;
    for (long blockStart = from - from % BLOCK_BYTES;
        fill(block, log, blockStart);
        blockStart += BLOCK_BYTES) {
      while (block.limit() - offset >= HEADER_BYTES) {
        int length = fragmentLength(block, offset);
        int type = block.get(offset + 6);
        if (length >= BATCH_HEADER_BYTES
            && (type == FULL || type == FIRST)
            && block.getLong(offset + HEADER_BYTES) <= sequence) {
          return true;
        }
        offset += length < 0 ? 1 : HEADER_BYTES + length;
      }
      offset = 0;
    }
    return false;
  }

  /** Returns whether an invalid record is recognizable as one of those up to {@code sequence}. */
  private static boolean startsWithDamagedRecord(ByteBuffer block, long sequence) {
    if (block.limit() < HEADER_BYTES + BATCH_HEADER_BYTES) {
      return false;
    }
    long recorded = block.getLong(HEADER_BYTES);
    // If the number itself is damaged, the checksum matches again once the number is restored.
    block.putLong(HEADER_BYTES, sequence + 1 - block.getInt(HEADER_BYTES + Long.BYTES));
    return (recorded > 0 && recorded <= sequence) || fragmentLength(block, 0) >= 0;
  }

  boolean hasRecords() {
    return first != NONE;
  }

  private LogExtent with(ByteBuffer batch, long newEnd) {
    long sequence = batch.getLong(0);
    return new LogExtent(first == NONE ? sequence : first, sequence + batch.getInt(8), newEnd);
  }

  static ByteBuffer newBlock() {
    return ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  }

  static boolean fill(ByteBuffer block, StorageFile log, long blockStart) throws IOException {
    block.clear();
    log.read(block, blockStart);
    block.flip();
    return block.hasRemaining();
  }

  /** Returns the payload length of the fragment at {@code offset}, or -1 if it is not intact. */
  static int fragmentLength(ByteBuffer block, int offset) {
    int length = block.getShort(offset + 4) & 0xffff;
    int type = block.get(offset + 6);
    if (type == 0 || offset + HEADER_BYTES + length > block.limit()) {
      return -1;
    }
    return checksumError(block, offset, length) == 0 ? length : -1;
  }

  /** Returns the bits in which a fragment's recorded and actual checksums differ. */
  static int checksumError(ByteBuffer block, int offset, int length) {
    return Integer.rotateLeft(block.getInt(offset) - CRC_MASK, 15)
        ^ checksum(block, offset, length);
  }

  /** Returns the value that belongs in a fragment's checksum field. */
  static int maskedChecksum(ByteBuffer block, int offset, int length) {
    return Integer.rotateRight(checksum(block, offset, length), 15) + CRC_MASK;
  }

  private static int checksum(ByteBuffer block, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(block.slice(offset + 6, 1 + length));
    return (int) crc.getValue();
  }
}
