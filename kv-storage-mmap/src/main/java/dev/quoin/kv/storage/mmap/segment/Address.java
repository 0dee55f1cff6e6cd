package dev.quoin.kv.storage.mmap.segment;

/**
 * Packs the location of a record into 47 bits of a long: the segment's slot (20 bits) and the
 * offset in units of 8 bytes (27 bits, or 1 GiB). Zero is never a valid address, because every
 * segment starts with a header.
 */
public final class Address {
  public static final int BITS = 47;

  public static final long MASK = (1L << BITS) - 1;

  /** Maximum number of segments that can exist at the same time. */
  static final int SLOTS = 1 << 20;

  /** The largest segment size whose offsets fit in an address. */
  public static final int MAX_SEGMENT_BYTES = 1 << 30;

  private static final int OFFSET_BITS = 27;
  private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;

  private Address() {}

  static long of(int slot, int offset) {
    return ((long) slot << OFFSET_BITS) | (offset >>> 3);
  }

  public static int slot(long address) {
    return (int) (address >>> OFFSET_BITS);
  }

  public static int offset(long address) {
    return (int) (address & OFFSET_MASK) << 3;
  }
}
