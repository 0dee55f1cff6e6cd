package dev.quoin.kv.storage.mmap.segment;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The on-disk layout of a record, big-endian and aligned to 8 bytes:
 *
 * <pre>
 * 0  int   CRC32C of bytes 4 to 23, XORed with the segment's salt
 * 4  int   CRC32C of key and value
 * 8  long  sequence number (56 bits), flags (8 bits)
 * 16 long  the "shape": table ID (24 bits), key length (15), value length (25)
 * 24       key, value, zero padding to a multiple of 8
 * </pre>
 *
 * <p>There are two checksums so that the expensive one, over key and value, can be computed outside
 * the write lock, before the sequence number and segment are known. The salt ties a record to its
 * segment, so that stale data from an earlier file is never mistaken for a record.
 */
public final class RecordFormat {
  public static final int HEADER = 24;

  /** Flag: the record deletes its key. */
  public static final int TOMBSTONE = 1;

  /** Flag: the next record belongs to the same batch. */
  public static final int CONTINUES = 2;

  /** Flag: the record is part of a batch of several records. */
  public static final int BATCHED = 4;

  /** Flag: the value is the segment ID and offset up to which the log had been synced. */
  public static final int WATERMARK = 8;

  /** Flag: the segment ends here, and the value is the ID of the next segment. */
  public static final int END = 16;

  public static final int MAX_KEY = 32_000;
  public static final int MAX_VALUE = (16 << 20) + (64 << 10);

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private RecordFormat() {}

  public static long shape(int table, int keyLength, int valueLength) {
    return ((long) table << 40) | ((long) keyLength << 25) | valueLength;
  }

  public static int table(long shape) {
    return (int) (shape >>> 40);
  }

  public static int keyLength(long shape) {
    return (int) (shape >>> 25) & 0x7FFF;
  }

  public static int valueLength(long shape) {
    return (int) shape & 0x1FF_FFFF;
  }

  /** Returns the length of the record without padding. */
  public static int length(long shape) {
    return HEADER + keyLength(shape) + valueLength(shape);
  }

  /** Returns the length of the record including padding. */
  public static int size(long shape) {
    return align(length(shape));
  }

  public static int align(int length) {
    return (length + 7) & -8;
  }

  static int salt(long segmentId) {
    return (int) ((segmentId * 0x9E37_79B9_7F4A_7C15L) >>> 32);
  }

  public static long sequence(byte[] record, int at) {
    return (long) LONGS.get(record, at + 8) >>> 8;
  }

  public static int flags(byte[] record, int at) {
    return record[at + 15];
  }

  public static long shape(byte[] record, int at) {
    return (long) LONGS.get(record, at + 16);
  }

  public static long longAt(byte[] bytes, int at) {
    return (long) LONGS.get(bytes, at);
  }

  /** Returns whether the header at {@code at} has a valid checksum for this salt. */
  static boolean isHeaderValid(byte[] record, int at, int salt, CRC32C crc) {
    crc.reset();
    crc.update(record, at + 4, HEADER - 4);
    return (int) crc.getValue() == ((int) INTS.get(record, at) ^ salt);
  }

  /** Returns whether the key and value, which must be within the array, match their checksum. */
  static boolean isBodyValid(byte[] record, int at, int length, CRC32C crc) {
    crc.reset();
    crc.update(record, at + HEADER, length - HEADER);
    return (int) crc.getValue() == (int) INTS.get(record, at + 4);
  }

  /**
   * Writes the sequence number, flags and header checksum into the header at {@code at} of a heap
   * buffer.
   */
  public static void finish(
      ByteBuffer records, int at, long sequence, int flags, int salt, CRC32C crc) {
    records.putLong(at + 8, (sequence << 8) | flags);
    crc.reset();
    crc.update(records.array(), records.arrayOffset() + at + 4, HEADER - 4);
    records.putInt(at, (int) crc.getValue() ^ salt);
  }
}
