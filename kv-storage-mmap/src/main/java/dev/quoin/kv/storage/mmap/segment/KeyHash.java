package dev.quoin.kv.storage.mmap.segment;

import java.nio.ByteBuffer;

/**
 * A 64-bit key hash that multiplies and folds 8 bytes at a time, like wyhash, and ends with the
 * MurmurHash3 finalizer. Each store has a random seed, so that clients cannot choose colliding
 * keys.
 */
public final class KeyHash {
  private static final long K1 = 0xA076_1D64_78BD_642FL;
  private static final long K2 = 0xE703_7ED1_A0B4_28DBL;

  /** Number of leading hash bits that select a partition of the hash index. */
  public static final int PARTITION_BITS = 10;

  /** Number of further hash bits that are stored in each index entry. */
  public static final int TAG_BITS = 64 - Address.BITS;

  private KeyHash() {}

  /** Returns whether two hashes have the same partition and tag. */
  public static boolean isSameEntry(long hash, long other) {
    return (hash ^ other) >>> (64 - PARTITION_BITS - TAG_BITS) == 0;
  }

  public static long of(byte[] key, int offset, int length, long seed) {
    long hash = seed ^ (length * K2);
    int at = offset;
    int end = offset + length;
    for (; at + 8 <= end; at += 8) {
      hash = fold(hash ^ RecordFormat.longAt(key, at), K1);
    }
    if (at < end) {
      hash = fold(hash ^ tail(key, at, end), K2);
    }
    return finish(hash);
  }

  private static long finish(long folded) {
    long hash = folded ^ (folded >>> 33);
    hash *= 0xFF51_AFD7_ED55_8CCDL;
    hash ^= hash >>> 33;
    hash *= 0xC4CE_B9FE_1A85_EC53L;
    return hash ^ (hash >>> 33);
  }

  /** Hashes a key in a mapped segment without copying it. Equivalent to the array overload. */
  public static long of(ByteBuffer map, int offset, int length, long seed) {
    long hash = seed ^ (length * K2);
    int at = offset;
    int end = offset + length;
    for (; at + 8 <= end; at += 8) {
      hash = fold(hash ^ map.getLong(at), K1);
    }
    if (at < end) {
      long lane = 0;
      for (; at < end; at++) {
        lane = (lane << 8) | (map.get(at) & 0xFF);
      }
      hash = fold(hash ^ (lane + 1), K2);
    }
    return finish(hash);
  }

  private static long tail(byte[] key, int from, int end) {
    long lane = 0;
    for (int i = from; i < end; i++) {
      lane = (lane << 8) | (key[i] & 0xFF);
    }
    return lane + 1;
  }

  private static long fold(long a, long b) {
    return (a * b) + Math.multiplyHigh(a, b) + a;
  }
}
