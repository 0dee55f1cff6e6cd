package dev.quoin.kv.cli.bounded;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** The entries with which a test fills a store. Their keys ascend. */
enum Shape {
  /** Random values of 500 kB. */
  LARGE(1, 1 << 14),

  /**
   * Values of one byte. The first keys have four bytes, and fill more than the largest page. The
   * others are longer, so that fewer entries exceed the heap.
   */
  TINY(1024, 1);

  /** The keys of a batch have this many bytes in common. */
  static final int ROUTE_BYTES = 2;

  private static final int SHORT_KEYS = 450_000;

  final int batchEntries;
  private final int stride;

  Shape(int batchEntries, int stride) {
    this.batchEntries = batchEntries;
    this.stride = stride;
  }

  Bytes key(int number) {
    ByteBuffer key = ByteBuffer.allocate(this == TINY && number >= SHORT_KEYS ? 400 : 4);
    return UnsafeBytes.wrap(key.putInt(number * stride).array());
  }

  Bytes value(int number) {
    byte[] value = new byte[this == LARGE ? 500_000 : 1];
    new SplittableRandom(number).nextBytes(value);
    return UnsafeBytes.wrap(value);
  }
}
