package dev.quoin.kv.bench.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;

/**
 * Generated keys and values. Each is computed from an ordinal, so that any value read can be
 * verified without storing a copy.
 *
 * <p>The key of ordinal {@code i} is {@code 2i} in zero-padded decimal. Keys therefore sort by
 * ordinal, and the odd numbers between them serve as missing keys. A value starts with its ordinal
 * and version. The rest starts at one of 4096 places in random bytes. Every 32 of those are
 * repeated once, so that values compress to about 60 %.
 */
public final class GeneratedData implements Dataset {
  /** The minimum value size: an ordinal, a version and eight bytes to verify. */
  public static final int MIN_VALUE_BYTES = 24;

  /** The minimum key size, which is enough for any ordinal. */
  public static final int MIN_KEY_BYTES = 16;

  private static final int BLOCKS = 4096;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final long entries;
  private final int keyBytes;
  private final ValueSizes sizes;
  private final long seed;
  private final byte[] random;

  /** Creates a data set, which is determined by the arguments. */
  public GeneratedData(long entries, int keyBytes, ValueSizes sizes, long seed) {
    this.entries = entries;
    this.keyBytes = keyBytes;
    this.sizes = sizes;
    this.seed = seed;
    this.random = new byte[sizes.max() + BLOCKS * 64];
    new Random(seed).nextBytes(random);
    for (int at = 0; at + 64 <= random.length; at += 64) {
      System.arraycopy(random, at, random, at + 32, 32);
    }
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public int keyBytes() {
    return keyBytes;
  }

  @Override
  public int valueBytes() {
    return sizes.mean();
  }

  @Override
  public int maxValueBytes() {
    return sizes.max();
  }

  @Override
  public boolean isUniform() {
    return sizes.min() == sizes.max();
  }

  @Override
  public byte[] key(long ordinal) {
    return decimal(ordinal * 2);
  }

  @Override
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

  @Override
  public long ordinal(byte[] key, int offset, int length, long guess) {
    long number = 0;
    for (int i = offset; i < offset + length; i++) {
      number = number * 10 + (key[i] - '0');
    }
    boolean known = length == keyBytes && number >= 0 && number % 2 == 0 && number / 2 < entries;
    return known ? number / 2 : -1;
  }

  @Override
  public byte[] value(long ordinal, int version) {
    int from = block(ordinal, version);
    byte[] value = Arrays.copyOfRange(random, from, from + size(ordinal, version));
    LONG.set(value, 0, ordinal);
    LONG.set(value, 8, (long) version);
    return value;
  }

  private int size(long ordinal, int version) {
    long choice = Permutation.mix(ordinal * 31 + version) >>> Integer.SIZE;
    return sizes.min() + (int) (choice % (sizes.max() - sizes.min() + 1L));
  }

  private static int block(long ordinal, int version) {
    return ((int) Permutation.mix(ordinal * 31 + version) & BLOCKS - 1) * 64;
  }

  @Override
  public boolean isValue(long ordinal, int version, byte[] array, int offset, int length) {
    int from = block(ordinal, version);
    return length == size(ordinal, version)
        && (long) LONG.get(array, offset) == ordinal
        && (long) LONG.get(array, offset + 8) == version
        && Arrays.equals(array, offset + 16, offset + length, random, from + 16, from + length);
  }

  @Override
  public Dataset first(long count) {
    return new GeneratedData(Math.min(count, entries), keyBytes, sizes, seed);
  }
}
