package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command and its arguments, in place: where each begins and how long it is within the buffer it
 * arrived in. Nothing is copied but what is asked for as {@link #bytes}. Argument 0 is the name of
 * the command. Valid until the next command is decoded.
 */
public final class RespArguments {
  private static final int FEW = 8;
  private static final int MANY = 1_024;

  /** The longest name of a command. */
  private static final int LONGEST_NAME = 16;

  private ByteBuf source = Unpooled.EMPTY_BUFFER;
  private int base;
  private int[] offsets = new int[FEW];
  private int[] lengths = new int[FEW];
  private int count;

  /** Forgets all arguments. */
  void clear() {
    count = 0;
    source = Unpooled.EMPTY_BUFFER;
    if (offsets.length > MANY) {
      offsets = new int[FEW];
      lengths = new int[FEW];
    }
  }

  /** Adds an argument that begins so far behind the start of the command. */
  void add(int offset, int length) {
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, count * 2);
      lengths = Arrays.copyOf(lengths, count * 2);
    }
    offsets[count] = offset;
    lengths[count] = length;
    count++;
  }

  /** Says where the command starts, once it is whole. */
  void locate(ByteBuf buffer, int index) {
    source = buffer;
    base = index;
  }

  /** Returns how many there are, with the name of the command. */
  public int count() {
    return count;
  }

  public int length(int index) {
    return lengths[index];
  }

  /** Returns a copy of one argument. */
  public Bytes bytes(int index) {
    int length = lengths[index];
    if (length == 0) {
      return Bytes.EMPTY;
    }
    byte[] copy = new byte[length];
    source.getBytes(base + offsets[index], copy);
    return UnsafeBytes.wrap(copy);
  }

  /** Returns copies of the arguments from {@code from} (inclusive) to {@code to} (exclusive). */
  public List<Bytes> bytes(int from, int to) {
    List<Bytes> copies = new ArrayList<>(to - from);
    for (int i = from; i < to; i++) {
      copies.add(bytes(i));
    }
    return copies;
  }

  /** Returns one argument as text. */
  public String text(int index) {
    return text(index, lengths[index]);
  }

  /** Returns at most the first {@code most} bytes of an argument as text. */
  public String text(int index, int most) {
    return source.toString(
        base + offsets[index], Math.min(most, lengths[index]), StandardCharsets.UTF_8);
  }

  /** Returns whether an argument is this word, which is given in upper case. */
  public boolean is(int index, String word) {
    int length = lengths[index];
    if (length != word.length()) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (upper(source.getByte(base + offsets[index] + i)) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Returns an argument as a number, or null if it is none. */
  public @Nullable Long number(int index) {
    return lengths[index] > RespNumbers.LONGEST ? null : RespNumbers.parse(text(index));
  }

  /** Returns the name of the command as {@link #pack} would, or 0 if it is too long for that. */
  public long packedName() {
    int length = lengths[0];
    if (length > LONGEST_NAME) {
      return 0;
    }
    long packed = 0;
    for (int i = 0; i < length; i++) {
      packed =
          Long.rotateLeft(packed, Byte.SIZE)
              ^ (upper(source.getByte(base + offsets[0] + i)) & 0xFF);
    }
    return packed;
  }

  /**
   * Returns a name of 1 to 16 letters in one number, in which the ninth shares its place with the
   * first.
   */
  public static long pack(String name) {
    if (name.isEmpty() || name.length() > LONGEST_NAME) {
      throw new IllegalArgumentException("name: " + name + " (expected: 1 to 16 letters)");
    }
    long packed = 0;
    for (int i = 0; i < name.length(); i++) {
      packed = Long.rotateLeft(packed, Byte.SIZE) ^ name.charAt(i);
    }
    return packed;
  }

  private static byte upper(byte b) {
    return b >= 'a' && b <= 'z' ? (byte) (b - ('a' - 'A')) : b;
  }
}
