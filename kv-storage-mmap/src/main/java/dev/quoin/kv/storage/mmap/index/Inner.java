package dev.quoin.kv.storage.mmap.index;

import java.util.Arrays;

/** An inner node of the B+-tree. Each separator is at most the first key of the next child. */
public final class Inner extends Node {
  static final int FANOUT = 64;

  public final Node[] children;

  /** {@code separators[i]} is greater than every key in {@code children[i]}. */
  final byte[][] separators;

  private final long entries;
  private final long bytes;

  Inner(Node[] children, byte[][] separators) {
    this.children = children;
    this.separators = separators;
    long entriesBelow = 0;
    long bytesBelow = 64 + children.length * 16L;
    for (Node child : children) {
      entriesBelow += child.entries();
      bytesBelow += child.bytes();
    }
    for (byte[] separator : separators) {
      bytesBelow += 16 + separator.length;
    }
    this.entries = entriesBelow;
    this.bytes = bytesBelow;
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  int childOf(byte[] key, int from, int to) {
    int low = 0;
    int high = separators.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] separator = separators[middle];
      if (Arrays.compareUnsigned(separator, 0, separator.length, key, from, to) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
