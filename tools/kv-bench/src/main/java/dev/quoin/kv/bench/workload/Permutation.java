package dev.quoin.kv.bench.workload;

/**
 * A pseudorandom permutation of the numbers below a bound, in constant memory. It applies a
 * four-round Feistel network over the next even power of two, with cycle walking until the result
 * is in range (Black and Rogaway, "Ciphers with Arbitrary Finite Domains", 2002).
 */
final class Permutation {
  private static final int ROUNDS = 4;

  private final long bound;
  private final int halfBits;
  private final long mask;
  private final long seed;

  Permutation(long bound, long seed) {
    this.bound = bound;
    this.halfBits = Math.max(1, (64 - Long.numberOfLeadingZeros(Math.max(1, bound - 1)) + 1) / 2);
    this.mask = (1L << halfBits) - 1;
    this.seed = seed;
  }

  /** Returns the element at {@code index}. Both are in the range from 0 to {@code bound - 1}. */
  long at(long index) {
    long x = index;
    do {
      long left = x >>> halfBits;
      long right = x & mask;
      for (int round = 0; round < ROUNDS; round++) {
        long next = left ^ (mix(right + seed + round * 0x632BE59BD9B4E019L) & mask);
        left = right;
        right = next;
      }
      x = left << halfBits | right;
    } while (x >= bound);
    return x;
  }

  /** The SplitMix64 finalizer, a bijective 64-bit mixing function. */
  static long mix(long x) {
    long z = x + 0x9E3779B97F4A7C15L;
    z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
    z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
    return z ^ z >>> 31;
  }
}
