package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The hash function that assigns keys to shards: standard XXH64 with seed 0. It must never change,
 * because nodes and clients that disagreed on it would look for data in the wrong shard.
 *
 * <p>XXH64 has libraries in every language and public test vectors. It also spreads short, similar
 * keys evenly over all 64 bits, which matters because the highest bits select the shard.
 */
public final class KeyHash {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long PRIME_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME_3 = 0x165667B19E3779F9L;
  private static final long PRIME_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME_5 = 0x27D4EB2F165667C5L;

  /** PRIME_1 + PRIME_2 modulo 2⁶⁴, precomputed because the build rejects constant overflow. */
  private static final long SUM_1_2 = 0x60EA27EEADC0B5D6L;

  /** 2⁶⁴ divided by the golden ratio, whose multiples are spread evenly (Fibonacci hashing). */
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private KeyHash() {}

  /** Returns the 64-bit hash of a byte string. */
  public static long of(Bytes input) {
    byte[] array = UnsafeBytes.array(input);
    int at = UnsafeBytes.offset(input);
    int end = at + input.length();
    long hash;
    if (input.length() >= 32) {
      long a = SUM_1_2;
      long b = PRIME_2;
      long c = 0;
      long d = -PRIME_1;
      for (; at <= end - 32; at += 32) {
        a = round(a, (long) LONGS.get(array, at));
        b = round(b, (long) LONGS.get(array, at + 8));
        c = round(c, (long) LONGS.get(array, at + 16));
        d = round(d, (long) LONGS.get(array, at + 24));
      }
      hash =
          Long.rotateLeft(a, 1)
              + Long.rotateLeft(b, 7)
              + Long.rotateLeft(c, 12)
              + Long.rotateLeft(d, 18);
      hash = merge(merge(merge(merge(hash, a), b), c), d);
    } else {
      hash = PRIME_5;
    }
    return avalanche(tail(hash + input.length(), array, at, end));
  }

  /**
   * Returns the hash that places a single-shard keyspace. Consecutive keyspace numbers hash far
   * apart, so that even a few keyspaces are spread over different shards.
   */
  public static long ofKeyspace(int number) {
    return number * GOLDEN;
  }

  /** Returns the zero-based shard of a hash, with the hash space split into equal ranges. */
  public static int shard(long hash, int shards) {
    // The high half of the unsigned product; multiplyHigh is signed.
    return (int) (Math.multiplyHigh(hash, shards) + (hash < 0 ? shards : 0));
  }

  private static long tail(long start, byte[] array, int from, int end) {
    long hash = start;
    int at = from;
    for (; at <= end - 8; at += 8) {
      hash ^= round(0, (long) LONGS.get(array, at));
      hash = Long.rotateLeft(hash, 27) * PRIME_1 + PRIME_4;
    }
    if (at <= end - 4) {
      hash ^= ((int) INTS.get(array, at) & 0xFFFFFFFFL) * PRIME_1;
      hash = Long.rotateLeft(hash, 23) * PRIME_2 + PRIME_3;
      at += 4;
    }
    for (; at < end; at++) {
      hash ^= (array[at] & 0xFF) * PRIME_5;
      hash = Long.rotateLeft(hash, 11) * PRIME_1;
    }
    return hash;
  }

  private static long round(long lane, long input) {
    return Long.rotateLeft(lane + input * PRIME_2, 31) * PRIME_1;
  }

  private static long merge(long hash, long lane) {
    return (hash ^ round(0, lane)) * PRIME_1 + PRIME_4;
  }

  private static long avalanche(long input) {
    long hash = (input ^ (input >>> 33)) * PRIME_2;
    hash = (hash ^ (hash >>> 29)) * PRIME_3;
    return hash ^ (hash >>> 32);
  }
}
