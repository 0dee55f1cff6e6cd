package dev.quoin.kv.spi.runtime;

/** A source of random numbers. Thread-safe, but not cryptographically secure. */
@FunctionalInterface
public interface RandomSource {
  /** Returns 64 random bits. */
  long nextLong();
}
