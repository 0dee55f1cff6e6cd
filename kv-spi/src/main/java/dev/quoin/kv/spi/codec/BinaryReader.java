package dev.quoin.kv.spi.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the fields that a {@link BinaryWriter} has written. Byte strings are returned as views of
 * the input, without copying. Not thread-safe.
 *
 * <p>The reader is safe for untrusted input: every method either returns a valid field or throws
 * {@code INVALID_ARGUMENT} with the byte offset, and lengths are checked against the input before
 * anything is allocated. A {@code name} parameter identifies the field in error messages.
 */
public final class BinaryReader {
  private final Bytes input;
  private final String description;
  private int position;

  /**
   * Creates a reader positioned at the first field.
   *
   * @param description a description of the input for error messages, such as "shard map"
   */
  public BinaryReader(Bytes input, String description) {
    this.input = input;
    this.description = description;
  }

  /**
   * Reads the leading format byte and checks that it is between 1 and {@code newest}.
   *
   * @throws KvException {@code FORMAT_TOO_NEW} if a newer version of Quoin wrote the input
   */
  public void format(int newest) {
    int format = octet();
    if (format > newest) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          description + " has format " + format + " (expected: <= " + newest + ")");
    }
    if (format == 0) {
      throw malformed("format: 0 (expected: 1 to " + newest + ")");
    }
  }

  /** Reads one unsigned byte, from 0 to 255. */
  public int octet() {
    if (position == input.length()) {
      throw malformed("unexpected end of input");
    }
    return input.byteAt(position++) & 0xFF;
  }

  /** Reads a 64-bit varint. */
  public long number() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = octet();
      if (shift == 63 && next > 1) {
        break;
      }
      value |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        if (next == 0 && shift > 0) {
          throw malformed("a varint is not in its shortest form");
        }
        return value;
      }
    }
    throw malformed("a varint is longer than 64 bits");
  }

  /** Reads a varint that must be between {@code min} and {@code max}, inclusive. */
  public int number(String name, int min, int max) {
    long value = number();
    if (value < min || value > max) {
      throw malformed(name + ": " + value + " (expected: " + min + " to " + max + ")");
    }
    return (int) value;
  }

  /** Reads a boolean, which must be encoded as 0 or 1. */
  public boolean flag(String name) {
    return number(name, 0, 1) == 1;
  }

  /** Reads a byte string of at most {@code max} bytes. */
  public Bytes bytes(String name, int max) {
    return raw(name, number(), max);
  }

  /** Reads an optional byte string of at most {@code max} bytes; returns null if it is absent. */
  public @Nullable Bytes optional(String name, int max) {
    long length = number();
    return length == 0 ? null : raw(name, length - 1, max);
  }

  /** Reads a string that must be valid UTF-8 of at most {@code max} bytes. */
  public String text(String name, int max) {
    Bytes encoded = bytes(name, max);
    String text = encoded.toUtf8();
    if (!Bytes.utf8(text).equals(encoded)) {
      throw malformed(name + ": " + encoded + " (expected: UTF-8)");
    }
    return text;
  }

  /** Reads a count followed by that many elements. Each element must occupy at least one byte. */
  public <T> List<T> list(String name, Function<BinaryReader, T> element) {
    int count = number(name, 0, remaining());
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.apply(this));
    }
    return elements;
  }

  /** Reads an entry version. */
  public Version version() {
    long index = number();
    long ordinal = number();
    if (ordinal >>> 32 != 0) {
      throw malformed("ordinal: " + ordinal + " (expected: 32 bits)");
    }
    return new Version(index, (int) ordinal);
  }

  /** Returns the number of unread bytes. */
  public int remaining() {
    return input.length() - position;
  }

  /** Checks that the whole input has been read. */
  public void end() {
    if (position != input.length()) {
      throw malformed(remaining() + " unexpected trailing bytes");
    }
  }

  /** Returns an {@code INVALID_ARGUMENT} exception with the current offset and the given reason. */
  public KvException malformed(String reason) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "malformed " + description + " at byte " + position + ": " + reason);
  }

  private Bytes raw(String name, long length, int max) {
    if (length < 0 || length > max) {
      throw malformed(
          "%s of %s bytes (expected: <= %s)".formatted(name, Long.toUnsignedString(length), max));
    }
    if (length > remaining()) {
      throw malformed(
          "%s of %s bytes is truncated: only %s bytes remain".formatted(name, length, remaining()));
    }
    position += (int) length;
    return input.slice(position - (int) length, position);
  }
}
