package dev.quoin.kv.bench.load;

import dev.quoin.kv.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;

/**
 * Keys and values, generated in advance as both arrays and {@link Bytes}. Values are random letters
 * and digits, so no protocol has to escape them.
 */
public final class Payload {
  /** The number of different values, which the keys take in turn. */
  public static final int VALUES = 64;

  private static final String LETTERS =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

  private final byte[][] keys;
  private final Bytes[] keyBytes;
  private final byte[][] values = new byte[VALUES][];
  private final Bytes[] valueBytes = new Bytes[VALUES];
  private final int valueLength;

  /** Generates the keys and fixed-size values. The result is determined by the arguments. */
  public Payload(int keyCount, int valueLength, long seed) {
    this.valueLength = valueLength;
    keys = new byte[keyCount][];
    keyBytes = new Bytes[keyCount];
    for (int i = 0; i < keyCount; i++) {
      keys[i] = String.format(Locale.ROOT, "key:%012d", i).getBytes(StandardCharsets.US_ASCII);
      keyBytes[i] = Bytes.copyOf(keys[i]);
    }
    Random random = new Random(seed);
    for (int i = 0; i < VALUES; i++) {
      values[i] = new byte[valueLength];
      for (int at = 0; at < valueLength; at++) {
        values[i][at] = (byte) LETTERS.charAt(random.nextInt(LETTERS.length()));
      }
      valueBytes[i] = Bytes.copyOf(values[i]);
    }
  }

  public int keyCount() {
    return keys.length;
  }

  /** Returns the size of each value in bytes. */
  public int valueLength() {
    return valueLength;
  }

  /** Throws unless a value that was read has the expected length. Pass -1 for a missing value. */
  public void check(int length) {
    if (length != valueLength) {
      throw new IllegalStateException(
          length < 0
              ? "a key that was written has no value"
              : "value size: %s bytes (expected: %s)".formatted(length, valueLength));
    }
  }

  /** Returns a key as a shared array, which the caller must not modify. */
  public byte[] key(int index) {
    return keys[index];
  }

  public Bytes keyBytes(int index) {
    return keyBytes[index];
  }

  /** Returns the value for a key as a shared array, which the caller must not modify. */
  public byte[] value(int index) {
    return values[index % VALUES];
  }

  public Bytes valueBytes(int index) {
    return valueBytes[index % VALUES];
  }
}
