package dev.quoin.kv.spi.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a sequence of fields for {@link BinaryReader}. Numbers are base-128 varints, least
 * significant group first. A byte string is prefixed with its length. An optional byte string is
 * prefixed with its length plus one, and 0 means absent. Every value has exactly one encoding. The
 * writer copies its input and is not thread-safe.
 */
public final class BinaryWriter {
  private static final int LARGE_BYTES = 1 << 20;

  private byte[] buffer = new byte[64];
  private int length;

  /** Creates an empty writer. */
  public BinaryWriter() {}

  /** Ensures capacity for the given number of additional bytes, to avoid repeated resizing. */
  public BinaryWriter reserve(int bytes) {
    int needed = Math.addExact(length, bytes);
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, needed);
    }
    return this;
  }

  /** Writes the low eight bits of {@code value} as one byte. */
  public BinaryWriter octet(int value) {
    ensureCapacity(1);
    buffer[length++] = (byte) value;
    return this;
  }

  /** Writes an unsigned varint. Values below 128 take one byte, and negative values take ten. */
  public BinaryWriter number(long value) {
    ensureCapacity(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[length++] = (byte) rest;
    return this;
  }

  /** Writes a byte string. */
  public BinaryWriter bytes(Bytes value) {
    number(value.length());
    return raw(value);
  }

  /** Writes a byte string that may be null. */
  public BinaryWriter optional(@Nullable Bytes value) {
    if (value == null) {
      return number(0);
    }
    number(value.length() + 1L);
    return raw(value);
  }

  /** Writes a string as a UTF-8 byte string. */
  public BinaryWriter text(String value) {
    return bytes(Bytes.utf8(value));
  }

  /** Writes 1 for true or 0 for false. */
  public BinaryWriter flag(boolean value) {
    return number(value ? 1 : 0);
  }

  /** Writes the number of elements, then calls {@code writer} to write each one. */
  public <T> BinaryWriter list(Collection<T> elements, Consumer<T> writer) {
    number(elements.size());
    elements.forEach(writer);
    return this;
  }

  /** Writes an entry version. */
  public BinaryWriter version(Version version) {
    return number(version.index()).number(Integer.toUnsignedLong(version.ordinal()));
  }

  /** Returns the number of bytes written so far. */
  public int length() {
    return length;
  }

  /** Returns the bytes written so far. Later writes do not change the result. */
  public Bytes finish() {
    // Written bytes never change, so a buffer that is nearly full can be shared.
    return buffer.length - length <= length / 8
        ? UnsafeBytes.wrap(buffer, 0, length)
        : UnsafeBytes.wrap(Arrays.copyOf(buffer, length));
  }

  private BinaryWriter raw(Bytes value) {
    ensureCapacity(value.length());
    value.copyTo(buffer, length);
    length += value.length();
    return this;
  }

  private void ensureCapacity(int bytes) {
    int needed = Math.addExact(length, bytes);
    if (needed > buffer.length) {
      // Doubling a large buffer would briefly take three times the size of its contents.
      long grown = buffer.length + (long) buffer.length / (buffer.length < LARGE_BYTES ? 1 : 4);
      buffer =
          Arrays.copyOf(
              buffer, (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed + 64L, grown)));
    }
  }
}
