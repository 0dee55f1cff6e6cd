package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.internal.wire.DecodedKeys;
import dev.quoin.kv.internal.wire.RequestKeys;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Reads the fields of a frame from a buffer, and can be reused for the next frame. Each field is
 * checked against the end of the frame before it is read or allocated; a violation throws {@link
 * Frame#malformed}. Returned values are copies. Not thread-safe.
 */
public final class FrameReader {
  private static final byte[] NOTHING = new byte[0];
  private static final ByteBuf NO_BUFFER = Unpooled.EMPTY_BUFFER;
  private static final int MAX_CACHED_NAME_BYTES = 64;

  /** Far above any name or message. Decoding a string takes up to five times its size. */
  private static final int MAX_STRING_BYTES = 1 << 20;

  private static final int STRINGS_PER_REPORT = 8 << 10;

  private final IntConsumer progress;
  private final DecodedKeys keys = new DecodedKeys(RequestKeys.MAX_DECODED);
  private ByteBuf in = NO_BUFFER;
  private int end;
  private int kind;
  private int flags;
  private int id;
  private byte[] lastNameBytes = NOTHING;
  private String lastName = "";
  private int strings;

  public FrameReader() {
    this(_ -> {});
  }

  /** Within a frame of very many keys, {@code progress} gets a lower bound of each step's bytes. */
  FrameReader(IntConsumer progress) {
    this.progress = progress;
  }

  /**
   * Starts reading a frame whose length field has already been consumed.
   *
   * @param buffer contains the whole frame; its reader index advances as fields are read
   * @param length the value of the length field, at least {@link Frame#HEAD_BYTES}
   */
  public void begin(ByteBuf buffer, int length) {
    in = buffer;
    end = buffer.readerIndex() + length;
    kind = buffer.readUnsignedByte();
    flags = buffer.readUnsignedByte();
    id = buffer.readInt();
    strings = 0;
  }

  /** Starts reading fields that have no frame header, as in a handshake. */
  void beginFields(ByteBuf buffer, int length) {
    in = buffer;
    end = buffer.readerIndex() + length;
  }

  /** Skips the rest of the frame and drops the reference to the buffer. */
  public void skip() {
    in.readerIndex(end);
    in = NO_BUFFER;
  }

  /** Throws if the frame has unread bytes. */
  public void expectEnd() {
    if (remaining() != 0) {
      throw Frame.malformed(remaining() + " unexpected trailing bytes in a frame of kind " + kind);
    }
  }

  public int kind() {
    return kind;
  }

  /** Returns the frame's flags, or throws if a flag outside {@code known} is set. */
  public int flags(int known) {
    if ((flags & ~known) != 0) {
      throw Frame.malformed(
          "unknown flags in 0x%02x for kind %s (the valid flags are 0x%02x)"
              .formatted(flags, kind, known));
    }
    return flags;
  }

  public int id() {
    return id;
  }

  /** Returns the number of unread bytes in the frame. */
  public int remaining() {
    return end - in.readerIndex();
  }

  int unsignedByte() {
    need(1, "a byte");
    return in.readUnsignedByte();
  }

  int fixedInt() {
    need(4, "a 4-byte integer");
    return in.readInt();
  }

  public long fixedLong() {
    need(8, "an 8-byte integer");
    return in.readLong();
  }

  public int varInt() {
    long value = varLong();
    if (value >>> 32 != 0) {
      throw Frame.malformed("varint " + Long.toUnsignedString(value) + " does not fit in 32 bits");
    }
    return (int) value;
  }

  public long varLong() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      need(1, "a varint");
      byte b = in.readByte();
      if (shift == 63 && (b & 0xFE) != 0) {
        break;
      }
      value |= (long) (b & 0x7F) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw Frame.malformed("a varint is longer than 64 bits");
  }

  /** Reads a count, and checks that the frame can hold that many elements of {@code minBytes}. */
  int count(int minBytes, String what) {
    long value = varLong();
    if (value < 0 || value > remaining() / minBytes) {
      throw Frame.malformed(
          "%s: %s (expected: <= %s, as %s bytes are left)"
              .formatted(what, Long.toUnsignedString(value), remaining() / minBytes, remaining()));
    }
    return (int) value;
  }

  /** Reads a {@link #count} and then that many elements. */
  <T> List<T> list(int minBytes, String what, Function<FrameReader, T> element) {
    return elements(count(minBytes, what), element);
  }

  private <T> List<T> elements(int count, Function<FrameReader, T> element) {
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.apply(this));
    }
    return elements;
  }

  /** Like {@link #count}, for the keys or parts of a request. Throws TOO_LARGE at the limit. */
  int keyCount(int minBytes, String what) {
    int count = count(minBytes, what);
    keys.add(count);
    return count;
  }

  /** Ends the request whose keys {@link #keyCount} has counted, even if reading it failed. */
  void endKeys() {
    keys.close();
  }

  /** Like {@link #list}, with a {@link #keyCount}. */
  <T> List<T> keyList(int minBytes, String what, Function<FrameReader, T> element) {
    return elements(keyCount(minBytes, what), element);
  }

  /** Reads length-prefixed bytes. */
  Bytes bytes() {
    if (++strings % STRINGS_PER_REPORT == 0) {
      progress.accept(STRINGS_PER_REPORT);
    }
    return take(count(1, "byte string length"));
  }

  /** Reads the remaining bytes of the frame. */
  public Bytes rest() {
    return take(remaining());
  }

  private Bytes take(int length) {
    if (length == 0) {
      return Bytes.EMPTY;
    }
    byte[] copy = new byte[length];
    in.readBytes(copy);
    return UnsafeBytes.wrap(copy);
  }

  /** Reads a length-prefixed UTF-8 string. */
  public String text() {
    int length = count(1, "string length");
    String text = decode(in.readerIndex(), length);
    in.skipBytes(length);
    return text;
  }

  /** Reads a string, reusing the previous result of this method if the bytes are the same. */
  String name() {
    int length = count(1, "name length");
    int at = in.readerIndex();
    if (length == lastNameBytes.length && sameAsLast(at)) {
      in.skipBytes(length);
      return lastName;
    }
    String name = decode(at, length);
    byte[] copy = ByteBufUtil.getBytes(in, at, length, true);
    in.skipBytes(length);
    if (length <= MAX_CACHED_NAME_BYTES) {
      lastNameBytes = copy;
      lastName = name;
    }
    return name;
  }

  /** Decodes UTF-8 strictly. Replacing invalid bytes could make two different names equal. */
  private String decode(int at, int length) {
    if (length > MAX_STRING_BYTES) {
      throw Frame.malformed(
          "string length: " + length + " (expected: <= " + MAX_STRING_BYTES + ")");
    }
    if (!ByteBufUtil.isText(in, at, length, StandardCharsets.UTF_8)) {
      throw Frame.malformed("a string is not valid UTF-8");
    }
    return in.toString(at, length, StandardCharsets.UTF_8);
  }

  private boolean sameAsLast(int at) {
    for (int i = 0; i < lastNameBytes.length; i++) {
      if (in.getByte(at + i) != lastNameBytes[i]) {
        return false;
      }
    }
    return true;
  }

  private void need(int bytes, String what) {
    if (remaining() < bytes) {
      throw Frame.malformed("the frame of kind " + kind + " ended while reading " + what);
    }
  }
}
