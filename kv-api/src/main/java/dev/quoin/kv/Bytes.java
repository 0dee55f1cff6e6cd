package dev.quoin.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte string, used for both keys and values. Byte strings are ordered
 * lexicographically as unsigned bytes, with a prefix before any longer string. Every keyspace and
 * storage engine sorts its keys in this order.
 *
 * <p>An instance may be a view of part of a larger array, so {@link #slice} and reads from an
 * engine need no copy. The array is never modified, which makes instances safe to share between
 * threads. Performance-critical code can access the array through {@link UnsafeBytes}.
 */
public final class Bytes implements Comparable<Bytes> {
  /** The empty byte string. */
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  /** The number of bytes after which {@link #toString} truncates its output. */
  private static final int MAX_SHOWN_BYTES = 64;

  final byte[] array;
  final int offset;
  private final int length;

  Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Returns a byte string that contains a copy of {@code source}. */
  public static Bytes copyOf(byte[] source) {
    return source.length == 0 ? EMPTY : new Bytes(source.clone(), 0, source.length);
  }

  /**
   * Returns a copy of {@code length} bytes of {@code source}, starting at {@code offset}.
   *
   * @throws IndexOutOfBoundsException if the range is not within {@code source}
   */
  public static Bytes copyOf(byte[] source, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, source.length);
    return length == 0
        ? EMPTY
        : new Bytes(Arrays.copyOfRange(source, offset, offset + length), 0, length);
  }

  /** Returns a copy of the remaining bytes of {@code source}, without changing its position. */
  public static Bytes copyOf(ByteBuffer source) {
    byte[] copy = new byte[source.remaining()];
    source.get(source.position(), copy);
    return copy.length == 0 ? EMPTY : new Bytes(copy, 0, copy.length);
  }

  /**
   * Returns the UTF-8 encoding of {@code text}.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the text contains an unpaired
   *     surrogate, because replacing it could map two different strings to the same key
   */
  public static Bytes utf8(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    for (byte b : encoded) {
      // getBytes replaces an unpaired surrogate with '?'.
      if (b == '?') {
        checkNoUnpairedSurrogate(text);
        break;
      }
    }
    return encoded.length == 0 ? EMPTY : new Bytes(encoded, 0, encoded.length);
  }

  private static void checkNoUnpairedSurrogate(String text) {
    int validCount = (int) text.codePoints().takeWhile(c -> !isSurrogate(c)).count();
    if (validCount < text.codePointCount(0, text.length())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot encode text as UTF-8: unpaired surrogate after %s characters"
              .formatted(validCount));
    }
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }

  /** Returns the number of bytes. */
  public int length() {
    return length;
  }

  /** Returns whether the length is zero. */
  public boolean isEmpty() {
    return length == 0;
  }

  /**
   * Returns the byte at {@code index}.
   *
   * @throws IndexOutOfBoundsException if the index is negative or not less than {@link #length}
   */
  public byte byteAt(int index) {
    return array[offset + Objects.checkIndex(index, length)];
  }

  /**
   * Returns a view of the bytes from {@code from} (inclusive) to {@code to} (exclusive). Nothing is
   * copied, so the view keeps the whole backing array reachable.
   *
   * @throws IndexOutOfBoundsException if the range is not within this byte string
   */
  public Bytes slice(int from, int to) {
    Objects.checkFromToIndex(from, to, length);
    return from == to ? EMPTY : new Bytes(array, offset + from, to - from);
  }

  /** Returns whether this byte string begins with {@code prefix}. */
  public boolean startsWith(Bytes prefix) {
    return length >= prefix.length
        && Arrays.equals(
            array,
            offset,
            offset + prefix.length,
            prefix.array,
            prefix.offset,
            prefix.offset + prefix.length);
  }

  /** Returns a new byte string that consists of this one followed by {@code tail}. */
  public Bytes concat(Bytes tail) {
    byte[] joined = new byte[Math.addExact(length, tail.length)];
    copyTo(joined, 0);
    tail.copyTo(joined, length);
    return new Bytes(joined, 0, joined.length);
  }

  /**
   * Returns the exclusive upper bound of this prefix: the smallest byte string that is greater than
   * every string starting with it. Returns {@code null} if there is no such bound, because this
   * string is empty or contains only {@code 0xFF} bytes.
   */
  public @Nullable Bytes afterPrefix() {
    int last = length;
    while (last > 0 && array[offset + last - 1] == (byte) 0xFF) {
      last--;
    }
    if (last == 0) {
      return null;
    }
    byte[] next = Arrays.copyOfRange(array, offset, offset + last);
    next[last - 1]++;
    return new Bytes(next, 0, last);
  }

  /** Returns a new array that contains these bytes. */
  public byte[] toByteArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /**
   * Copies all bytes into {@code target}, starting at {@code targetOffset}.
   *
   * @throws IndexOutOfBoundsException if the bytes do not fit
   */
  public void copyTo(byte[] target, int targetOffset) {
    System.arraycopy(array, offset, target, targetOffset, length);
  }

  /** Returns a read-only buffer over these bytes, without copying them. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
  }

  /** Decodes these bytes as UTF-8, replacing malformed sequences with U+FFFD. */
  public String toUtf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = offset, end = offset + length; i < end; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /**
   * Returns a form for logs and debugging, not for parsing. Backslashes and bytes other than
   * printable ASCII appear as {@code \xHH}. Output is truncated after 64 bytes and then ends with
   * the total length.
   */
  @Override
  public String toString() {
    int shown = Math.min(length, MAX_SHOWN_BYTES);
    StringBuilder text = new StringBuilder(shown + 16);
    for (int i = 0; i < shown; i++) {
      byte b = array[offset + i];
      if (b >= 0x20 && b < 0x7F && b != '\\') {
        text.append((char) b);
      } else {
        text.append(String.format("\\x%02x", b));
      }
    }
    if (length > shown) {
      text.append("… (").append(length).append(" bytes)");
    }
    return text.toString();
  }
}
