package dev.quoin.kv.spi.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts fields one after another: numbers as base-128 varints, lowest group first, byte strings
 * after their length, optional ones after their length plus one, with 0 for none. A field has one
 * form only. Not safe for use by several threads; what is put in is copied.
 */
public final class BinaryWriter {
  private byte[] buffer = new byte[64];
  private int length;

  /** Makes a writer in which nothing is yet. */
  public BinaryWriter() {}

  /** Makes room for so many more bytes at once, which saves copying as a long message grows. */
  public BinaryWriter reserve(int bytes) {
    int needed = Math.addExact(length, bytes);
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, needed);
    }
    return this;
  }

  /** Puts the lowest eight bits of a number. */
  public BinaryWriter octet(int value) {
    room(1);
    buffer[length++] = (byte) value;
    return this;
  }

  /** Puts a number, taken as unsigned: one byte below 128, ten for a negative one. */
  public BinaryWriter number(long value) {
    room(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[length++] = (byte) rest;
    return this;
  }

  /** Puts a byte string. */
  public BinaryWriter bytes(Bytes value) {
    number(value.length());
    return raw(value);
  }

  /** Puts a byte string or nothing. */
  public BinaryWriter optional(@Nullable Bytes value) {
    if (value == null) {
      return number(0);
    }
    number(value.length() + 1L);
    return raw(value);
  }

  /** Puts a text in UTF-8, as a byte string. */
  public BinaryWriter text(String value) {
    return bytes(Bytes.utf8(value));
  }

  /** Puts 1 for true, 0 for false. */
  public BinaryWriter flag(boolean value) {
    return number(value ? 1 : 0);
  }

  /** Puts how many elements there are, and has {@code writer} put each. */
  public <T> BinaryWriter list(Collection<T> elements, Consumer<T> writer) {
    number(elements.size());
    elements.forEach(writer);
    return this;
  }

  /** Puts a version. */
  public BinaryWriter version(Version version) {
    return number(version.index()).number(Integer.toUnsignedLong(version.ordinal()));
  }

  /** Returns a copy of what was put so far. */
  public Bytes finish() {
    return UnsafeBytes.wrap(Arrays.copyOf(buffer, length));
  }

  private BinaryWriter raw(Bytes value) {
    room(value.length());
    value.copyTo(buffer, length);
    length += value.length();
    return this;
  }

  private void room(int bytes) {
    int needed = Math.addExact(length, bytes);
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, (int) Math.min(Integer.MAX_VALUE - 8L, needed * 2L));
    }
  }
}
