package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What can still be established about a record that fails a checksum.
 *
 * @param key the record's key, or null if it is destroyed
 * @param certain whether the damage is confined to one byte, so that the key is right
 */
public record DamagedRecord(
    long sequence, int flags, long shape, @Nullable Bytes key, boolean certain) {
  /** In longer records, {@link ByteRepair} would succeed by chance more often than once in 128. */
  private static final int MAX_CERTAIN_BYTES = 128 << 10;

  /** Identifies the record at {@code offset}, or returns null if its header is beyond repair. */
  static @Nullable DamagedRecord at(StorageFile file, int offset, int salt) throws IOException {
    byte[] header = new byte[RecordFormat.HEADER];
    if (file.read(ByteBuffer.wrap(header), offset) < header.length || !repairHeader(header, salt)) {
      return null;
    }
    byte[] record = new byte[RecordFormat.length(RecordFormat.shape(header, 0))];
    file.read(ByteBuffer.wrap(record), offset);
    return of(record, salt);
  }

  static boolean repairHeader(byte[] record, int salt) {
    return ByteRepair.repair(record, Integer.BYTES, RecordFormat.HEADER, 0, salt)
        && RecordFormat.sequence(record, 0) != 0;
  }

  /** Identifies a copy of a record, which this method may modify. */
  static @Nullable DamagedRecord of(byte[] record, int salt) {
    CRC32C crc = new CRC32C();
    boolean certain;
    if (RecordFormat.isHeaderValid(record, 0, salt, crc)) {
      certain =
          ByteRepair.repair(record, RecordFormat.HEADER, record.length, Integer.BYTES, 0)
              && record.length <= MAX_CERTAIN_BYTES;
    } else if (repairHeader(record, salt)
        && RecordFormat.isBodyValid(record, 0, record.length, crc)) {
      certain = true;
    } else {
      return null;
    }
    long shape = RecordFormat.shape(record, 0);
    int keyEnd = RecordFormat.HEADER + RecordFormat.keyLength(shape);
    Bytes key =
        certain || !isZeroedFrom(record, keyEnd - 1)
            ? UnsafeBytes.wrap(Arrays.copyOfRange(record, RecordFormat.HEADER, keyEnd))
            : null;
    return new DamagedRecord(
        RecordFormat.sequence(record, 0), RecordFormat.flags(record, 0), shape, key, certain);
  }

  private static boolean isZeroedFrom(byte[] record, int from) {
    return RecordFormat.longAt(Arrays.copyOfRange(record, from, from + Long.BYTES), 0) == 0;
  }

  public boolean is(int flag) {
    return (flags & flag) != 0;
  }

  public int table() {
    return RecordFormat.table(shape);
  }
}
