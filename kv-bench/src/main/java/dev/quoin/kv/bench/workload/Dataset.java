package dev.quoin.kv.bench.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;

/**
 * The keys and values of a run. Each is computed from an ordinal, so that any value read can be
 * verified without storing a copy.
 *
 * <p>The key of ordinal {@code i} is {@code 2i} in zero-padded decimal. Keys therefore sort by
 * ordinal, and the odd numbers between them serve as missing keys. A value starts with its ordinal
 * and version. The rest is one of 4096 blocks of random bytes, so that nearby values do not
 * compress.
 */
public final class Dataset {
  /** The minimum value size: an ordinal, a version and eight bytes to verify. */
  public static final int MIN_VALUE_BYTES = 24;

  /** The minimum key size, which is enough for any ordinal. */
  public static final int MIN_KEY_BYTES = 16;

  private static final int BLOCKS = 4096;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final long entries;
  private final int keyBytes;
  private final int valueBytes;
  private final long seed;
  private final byte[] random;

  /** Creates a data set, which is determined by the arguments. */
  public Dataset(long entries, int keyBytes, int valueBytes, long seed) {
    this.entries = entries;
    this.keyBytes = keyBytes;
    this.valueBytes = valueBytes;
    this.seed = seed;
    this.random = new byte[valueBytes + BLOCKS * 64];
    new Random(seed).nextBytes(random);
  }

  long entries() {
    return entries;
  }

  int keyBytes() {
    return keyBytes;
  }

  int valueBytes() {
    return valueBytes;
  }

  /**
   * Returns a random order of all ordinals. Each value of {@code round} gives a different order.
   */
  Permutation shuffled(int round) {
    return new Permutation(entries, Mixing.mix(seed + round));
  }

  /** Returns a new array with the key of an ordinal. */
  public byte[] key(long ordinal) {
    return decimal(ordinal * 2);
  }

  /** Returns a new array with a missing key that sorts just after the key of an ordinal. */
  public byte[] missingKey(long ordinal) {
    return decimal(ordinal * 2 + 1);
  }

  private byte[] decimal(long number) {
    byte[] key = new byte[keyBytes];
    long rest = number;
    for (int i = keyBytes - 1; i >= 0; i--) {
      key[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return key;
  }

  /** Returns the ordinal of a key. */
  public long ordinal(byte[] key, int offset, int length) {
    if (length != keyBytes) {
      throw new IllegalStateException(
          "key size: " + length + " bytes (expected: " + keyBytes + ")");
    }
    long number = 0;
    for (int i = offset; i < offset + length; i++) {
      number = number * 10 + (key[i] - '0');
    }
    return number / 2;
  }

  /** Returns a new array with the given version of an ordinal's value. */
  public byte[] value(long ordinal, int version) {
    int from = block(ordinal, version);
    byte[] value = Arrays.copyOfRange(random, from, from + valueBytes);
    LONG.set(value, 0, ordinal);
    LONG.set(value, 8, (long) version);
    return value;
  }

  private static int block(long ordinal, int version) {
    return ((int) Mixing.mix(ordinal * 31 + version) & BLOCKS - 1) * 64;
  }

  /** Verifies cheaply, by its length and both ends, that a value belongs to this ordinal. */
  public void check(long ordinal, byte[] array, int offset, int length) {
    int version = version(ordinal, array, offset, length);
    int last = block(ordinal, version) + valueBytes - 8;
    if (length >= MIN_VALUE_BYTES
        && (long) LONG.get(array, offset + length - 8) != (long) LONG.get(random, last)) {
      throw new IllegalStateException(
          "the value of entry " + ordinal + " differs from the value written");
    }
  }

  /** Verifies every byte of a value and returns its version. */
  public int checkComplete(long ordinal, byte[] array, int offset, int length) {
    int version = version(ordinal, array, offset, length);
    if (!Arrays.equals(value(ordinal, version), 0, length, array, offset, offset + length)) {
      throw new IllegalStateException(
          "the value of entry " + ordinal + " differs from the value written");
    }
    return version;
  }

  private int version(long ordinal, byte[] array, int offset, int length) {
    if (length != valueBytes) {
      throw new IllegalStateException(
          "value size: %s bytes (expected: %s)".formatted(length, valueBytes));
    }
    long found = (long) LONG.get(array, offset);
    if (found != ordinal) {
      throw new IllegalStateException(
          "read the value of entry %s instead of entry %s".formatted(found, ordinal));
    }
    return (int) (long) LONG.get(array, offset + 8);
  }
}
