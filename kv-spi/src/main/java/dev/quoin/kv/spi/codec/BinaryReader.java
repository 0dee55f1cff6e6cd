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
 * Takes fields apart as {@link BinaryWriter} puts them. Byte strings are views. Whatever the input,
 * the answer is a field or INVALID_ARGUMENT with the place, and nothing is allocated on the word of
 * a length that the input does not bear out. Not safe for use by several threads.
 */
public final class BinaryReader {
  private final Bytes input;
  private final String what;
  private int position;

  /**
   * Makes a reader that stands before the first field.
   *
   * @param what what the input is meant to be, for messages
   */
  public BinaryReader(Bytes input, String what) {
    this.input = input;
    this.what = what;
  }

  /**
   * Reads the byte of format with which a form begins, from 1 to {@code newest}.
   *
   * @throws KvException FORMAT_TOO_NEW if it was written by a newer version of this software
   */
  public void format(int newest) {
    int format = octet();
    if (format > newest) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          what + " of format " + format + " (expected: <= " + newest + ")");
    }
    if (format == 0) {
      throw malformed("format: 0 (expected: 1 to " + newest + ")");
    }
  }

  /** Returns the next byte, from 0 to 255. */
  public int octet() {
    if (position == input.length()) {
      throw malformed("it ends here");
    }
    return input.byteAt(position++) & 0xFF;
  }

  /** Returns a number of 64 bits. */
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
          throw malformed("a number is longer than it need be");
        }
        return value;
      }
    }
    throw malformed("a number is longer than 64 bits");
  }

  /** Returns a number from {@code least} to {@code most}. */
  public int number(String name, int least, int most) {
    long value = number();
    if (value < least || value > most) {
      throw malformed(name + ": " + value + " (expected: " + least + " to " + most + ")");
    }
    return (int) value;
  }

  /** Returns whether the number is 1; it is 0 otherwise. */
  public boolean flag(String name) {
    return number(name, 0, 1) == 1;
  }

  /** Returns a byte string of at most {@code most} bytes. */
  public Bytes bytes(String name, int most) {
    return raw(name, number(), most);
  }

  /** Returns a byte string of at most {@code most} bytes, or null if none was put. */
  public @Nullable Bytes optional(String name, int most) {
    long length = number();
    return length == 0 ? null : raw(name, length - 1, most);
  }

  /** Returns a text of at most {@code most} bytes, which are UTF-8. */
  public String text(String name, int most) {
    Bytes encoded = bytes(name, most);
    String text = encoded.toUtf8();
    if (!Bytes.utf8(text).equals(encoded)) {
      throw malformed(name + ": " + encoded + " (expected: UTF-8)");
    }
    return text;
  }

  /** Returns a list, each element of which takes at least a byte. */
  public <T> List<T> list(String name, Function<BinaryReader, T> element) {
    int count = number(name, 0, remaining());
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.apply(this));
    }
    return elements;
  }

  /** Returns a version. */
  public Version version() {
    long index = number();
    long ordinal = number();
    if (ordinal >>> 32 != 0) {
      throw malformed("ordinal: " + ordinal + " (expected: 32 bits)");
    }
    return new Version(index, (int) ordinal);
  }

  /** Returns how many bytes follow. */
  public int remaining() {
    return input.length() - position;
  }

  /** Refuses an input that goes on behind its last field. */
  public void end() {
    if (position != input.length()) {
      throw malformed(remaining() + " bytes follow its end");
    }
  }

  /** Returns INVALID_ARGUMENT that says what the input was to be, the place, and why it is not. */
  public KvException malformed(String why) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "malformed " + what + " at byte " + position + ": " + why);
  }

  private Bytes raw(String name, long length, int most) {
    if (length < 0 || length > most) {
      throw malformed(
          "%s of %s bytes (expected: <= %s)".formatted(name, Long.toUnsignedString(length), most));
    }
    if (length > remaining()) {
      throw malformed(
          "%s of %s bytes (expected: <= %s, the rest)".formatted(name, length, remaining()));
    }
    position += (int) length;
    return input.slice(position - (int) length, position);
  }
}
