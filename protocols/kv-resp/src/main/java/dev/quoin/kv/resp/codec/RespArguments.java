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
 * The arguments of a command, held as offsets and lengths into the receive buffer and copied only
 * on request. Argument 0 is the command name. Valid until the next command is decoded.
 */
public final class RespArguments {
  private static final int INITIAL_CAPACITY = 8;
  private static final int MAX_RETAINED_CAPACITY = 1_024;

  /** The maximum length of a command name. */
  private static final int MAX_NAME_LENGTH = 16;

  private ByteBuf source = Unpooled.EMPTY_BUFFER;
  private int base;
  private int[] offsets = new int[INITIAL_CAPACITY];
  private int[] lengths = new int[INITIAL_CAPACITY];
  private int count;

  void clear() {
    count = 0;
    source = Unpooled.EMPTY_BUFFER;
    if (offsets.length > MAX_RETAINED_CAPACITY) {
      offsets = new int[INITIAL_CAPACITY];
      lengths = new int[INITIAL_CAPACITY];
    }
  }

  /** Adds an argument at the given offset from the start of the command. */
  void add(int offset, int length) {
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, count * 2);
      lengths = Arrays.copyOf(lengths, count * 2);
    }
    offsets[count] = offset;
    lengths[count] = length;
    count++;
  }

  /** Sets the buffer and start index of the command once it is complete. */
  void locate(ByteBuf buffer, int index) {
    source = buffer;
    base = index;
  }

  /** Returns the number of arguments, including the command name. */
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

  /** Returns an argument as a UTF-8 string. */
  public String text(int index) {
    return text(index, lengths[index]);
  }

  /** Returns the first {@code maxBytes} bytes of an argument as a UTF-8 string. */
  public String text(int index, int maxBytes) {
    return source.toString(
        base + offsets[index], Math.min(maxBytes, lengths[index]), StandardCharsets.UTF_8);
  }

  /** Returns whether an argument equals the upper-case {@code word}, ignoring case. */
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

  /** Returns an argument as an integer, or null if it is not one. */
  public @Nullable Long number(int index) {
    return lengths[index] > RespNumbers.MAX_LENGTH ? null : RespNumbers.parse(text(index));
  }

  /** Returns an argument as an integer, or throws {@link CommandException} if it is not one. */
  public long integer(int index) {
    Long number = number(index);
    if (number == null) {
      throw new CommandException(RespErrors.NOT_AN_INTEGER);
    }
    return number;
  }

  /** Returns the command name hashed as by {@link #pack}, or 0 if the name is too long. */
  public long packedName() {
    int length = lengths[0];
    if (length > MAX_NAME_LENGTH) {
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

  /** Hashes a name of 1 to 16 letters into a long. Letters eight positions apart share a byte. */
  public static long pack(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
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
