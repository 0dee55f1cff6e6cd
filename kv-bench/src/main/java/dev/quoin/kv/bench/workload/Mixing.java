package dev.quoin.kv.bench.workload;

/** The SplitMix64 finalizer, a bijective 64-bit mixing function. */
final class Mixing {
  private Mixing() {}

  static long mix(long x) {
    long z = x + 0x9E3779B97F4A7C15L;
    z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
    z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
    return z ^ z >>> 31;
  }
}
