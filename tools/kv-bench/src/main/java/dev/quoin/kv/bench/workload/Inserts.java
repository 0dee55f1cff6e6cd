package dev.quoin.kv.bench.workload;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The entries that a {@link Mix} adds. Each is computed from its number, so that any count of them
 * can be verified in constant memory.
 *
 * <p>The threads take the numbers round-robin. An entry's key is that of a loaded entry, its base,
 * followed by a zero byte and the number of earlier entries with the same base.
 */
final class Inserts {
  static final int SUFFIX_BYTES = 1 + Integer.BYTES;

  /** Steps of this share of a circle spread most evenly over it. */
  private static final double GOLDEN_RATIO = 0.6180339887;

  private final Dataset data;
  private final long entries;
  private final long step;
  private final long inverseStep;

  /** For each thread, the number of its inserts that have returned. */
  private final AtomicLongArray done;

  Inserts(Dataset data, int threads) {
    this.data = data;
    this.entries = data.entries();
    this.done = new AtomicLongArray(threads);
    BigInteger modulus = BigInteger.valueOf(entries);
    BigInteger coprime = BigInteger.valueOf((long) ((double) entries * GOLDEN_RATIO));
    while (!coprime.gcd(modulus).equals(BigInteger.ONE)) {
      coprime = coprime.add(BigInteger.ONE);
    }
    this.step = coprime.longValue();
    this.inverseStep = coprime.modInverse(modulus).longValue();
  }

  /** Which inserts had returned at one moment. */
  static final class Progress {
    private final long[] counts;
    private final long end;

    private Progress(long[] counts) {
      this.counts = counts;
      this.end = Arrays.stream(counts).max().orElseThrow() * counts.length;
    }

    boolean has(long number) {
      return number / counts.length < counts[(int) (number % counts.length)];
    }

    /** Returns the number of a thread's next insert. */
    long next(int thread) {
      return counts[thread] * counts.length + thread;
    }

    /** Returns a number above that of each insert. */
    long end() {
      return end;
    }

    long count() {
      return Arrays.stream(counts).sum();
    }

    /**
     * Returns the number of about the {@code age}th latest insert. If there are fewer inserts, the
     * numbers go on below 0.
     */
    long latest(long age) {
      int thread = (int) (age % counts.length);
      return (counts[thread] - 1 - age / counts.length) * counts.length + thread;
    }
  }

  Progress progress() {
    long[] counts = new long[done.length()];
    Arrays.setAll(counts, done::get);
    return new Progress(counts);
  }

  /** Records that a thread's next insert has returned. */
  void record(int thread) {
    done.incrementAndGet(thread);
  }

  long base(long number) {
    return number % entries * step % entries;
  }

  /** Returns the first number with a base. Further ones follow in steps of the loaded entries. */
  long first(long base) {
    return base * inverseStep % entries;
  }

  byte[] key(long number) {
    byte[] base = data.key(base(number));
    return ByteBuffer.allocate(base.length + SUFFIX_BYTES)
        .put(base)
        .put((byte) 0)
        .putInt(Math.toIntExact(number / entries))
        .array();
  }

  /** Returns the number of a key, or -1 if it has none. Its base is probably {@code guess}. */
  long numberOf(byte[] key, long guess) {
    int length = key.length - SUFFIX_BYTES;
    long base = length > 0 && key[length] == 0 ? data.ordinal(key, 0, length, guess) : -1;
    return base < 0 ? -1 : first(base) + entries * ByteBuffer.wrap(key).getInt(length + 1);
  }

  /** Returns an entry's value, which stays the same if it is overwritten. */
  byte[] value(long number) {
    return data.value(base(number), version(number));
  }

  /** Throws unless the bytes are an entry's value. A length below 0 stands for an absent key. */
  void check(long number, byte[] array, int offset, int length) {
    if (length < 0 || !data.isValue(base(number), version(number), array, offset, length)) {
      throw new IllegalStateException(
          "a key that was inserted after key %s has %s value"
              .formatted(data.name(base(number)), length < 0 ? "no" : "a wrong"));
    }
  }

  /** Returns a version that no overwrite of the base reaches. */
  private int version(long number) {
    return Integer.MAX_VALUE - (int) (number / entries);
  }
}
