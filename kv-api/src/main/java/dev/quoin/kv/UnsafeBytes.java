package dev.quoin.kv;

import java.util.Objects;

/**
 * Zero-copy access to the array behind a {@link Bytes}, for the hot paths of engines and
 * transports. Applications should use {@link Bytes#copyOf} and {@link Bytes#toByteArray} instead.
 *
 * <p>The caller is responsible for immutability: an array passed to {@link #wrap} or returned by
 * this class must never be modified afterwards.
 */
public final class UnsafeBytes {
  private UnsafeBytes() {}

  /** Wraps {@code array} without copying it. The caller must not modify the array afterwards. */
  public static Bytes wrap(byte[] array) {
    return new Bytes(array, 0, array.length);
  }

  /**
   * Wraps part of {@code array} without copying it. The caller must not modify the array
   * afterwards.
   *
   * @throws IndexOutOfBoundsException if the range is not within {@code array}
   */
  public static Bytes wrap(byte[] array, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, array.length);
    return new Bytes(array, offset, length);
  }

  /** Returns the backing array, which must not be modified. The data starts at {@link #offset}. */
  public static byte[] array(Bytes bytes) {
    return bytes.array;
  }

  /** Returns the index in the {@linkplain #array backing array} at which the bytes start. */
  public static int offset(Bytes bytes) {
    return bytes.offset;
  }

  /**
   * Returns an array of exactly these bytes, which must not be modified. This is the backing array
   * if the byte string spans all of it, and otherwise a copy.
   */
  public static byte[] exactArray(Bytes bytes) {
    return bytes.offset == 0 && bytes.array.length == bytes.length()
        ? bytes.array
        : bytes.toByteArray();
  }
}
