package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.storage.mmap.segment.Address;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Resolves record addresses to keys, using the segments of one {@link View}. */
public final class Keys {
  private final @Nullable Segment[] segments;

  public Keys(@Nullable Segment[] segments) {
    this.segments = segments;
  }

  public Segment segment(long address) {
    Segment segment = SegmentSet.at(segments, address);
    if (segment == null) {
      throw new IllegalStateException("this view has no segment in slot " + Address.slot(address));
    }
    return segment;
  }

  /** Returns a key, which is checked only if its record is small. */
  byte[] key(long address) {
    Segment segment = fetched(address);
    int offset = Address.offset(address);
    return segment.isSmall(offset) ? segment.repairedKey(offset) : segment.keyAt(offset);
  }

  /** Returns a key that the structure of a tree will depend on. */
  byte[] checkedKey(long address) {
    return fetched(address).repairedKey(Address.offset(address));
  }

  int compare(long address, byte[] key, int from, int length) {
    return fetched(address).compareKey(Address.offset(address), key, from, length);
  }

  private Segment fetched(long address) {
    Segment segment = segment(address);
    segment.fetch(Address.offset(address), false);
    return segment;
  }

  static int shared(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
    int first = Arrays.mismatch(a, aFrom, aTo, b, bFrom, bTo);
    return first < 0 ? aTo - aFrom : first;
  }

  /** Returns the 8 bytes starting at {@code from} as a big-endian long, padded with zeros. */
  static long head(byte[] key, int from, int to) {
    if (to - from >= 8) {
      return RecordFormat.longAt(key, from);
    }
    long head = 0;
    for (int i = from; i < to; i++) {
      head |= (key[i] & 0xFFL) << (56 - 8 * (i - from));
    }
    return head;
  }
}
