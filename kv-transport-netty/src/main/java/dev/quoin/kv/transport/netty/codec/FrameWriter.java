package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Appends frames to a buffer. A write between {@link #begin} and {@link #end} that would exceed the
 * frame size limit throws TOO_LARGE (NOT_APPLIED) before allocating memory; the caller can then
 * {@link #discard} the frame. Not thread-safe.
 */
public final class FrameWriter {
  private static final byte[] NOTHING = new byte[0];
  private static final int MAX_CACHED_NAME_BYTES = 64;

  private ByteBuf out = Unpooled.EMPTY_BUFFER;
  private int start;
  private int limit;
  private byte[] lastNameBytes = NOTHING;
  private String lastName = "";

  /**
   * Starts a frame at the end of a buffer.
   *
   * @param maxBytes the maximum frame size that the receiver accepts, excluding the length field
   */
  public void begin(ByteBuf buffer, int maxBytes, int kind, int flags, int id) {
    beginFields(buffer, maxBytes);
    buffer.ensureWritable(64);
    buffer.writeInt(0);
    buffer.writeByte(kind);
    buffer.writeByte(flags);
    buffer.writeInt(id);
  }

  /** Starts writing fields that have no frame header, as in a handshake. */
  void beginFields(ByteBuf buffer, int maxBytes) {
    out = buffer;
    start = buffer.writerIndex();
    limit = maxBytes;
  }

  /** Completes the frame by filling in its length. */
  public void end() {
    need(0);
    out.setInt(start, length());
    out = Unpooled.EMPTY_BUFFER;
  }

  /** Removes the unfinished frame from the buffer. */
  public void discard() {
    out.writerIndex(start);
    out = Unpooled.EMPTY_BUFFER;
  }

  private int length() {
    return out.writerIndex() - start - Frame.LENGTH_BYTES;
  }

  FrameWriter unsignedByte(int value) {
    out.writeByte(value);
    return this;
  }

  FrameWriter flag(boolean value) {
    return unsignedByte(value ? 1 : 0);
  }

  /** Writes the number of elements, and then each element. */
  <T> FrameWriter list(List<T> elements, BiConsumer<FrameWriter, T> writer) {
    varInt(elements.size());
    for (T element : elements) {
      writer.accept(this, element);
    }
    return this;
  }

  void fixedInt(int value) {
    out.writeInt(value);
  }

  public FrameWriter fixedLong(long value) {
    out.writeLong(value);
    return this;
  }

  public FrameWriter varInt(int value) {
    int rest = value;
    while ((rest & ~0x7F) != 0) {
      out.writeByte(rest | 0x80);
      rest >>>= 7;
    }
    out.writeByte(rest);
    return this;
  }

  public FrameWriter varLong(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      out.writeByte((int) rest | 0x80);
      rest >>>= 7;
    }
    out.writeByte((int) rest);
    return this;
  }

  FrameWriter bytes(Bytes bytes) {
    varInt(bytes.length());
    rest(bytes);
    return this;
  }

  /** Writes bytes without a length prefix, as the last field of a frame. */
  public void rest(Bytes bytes) {
    need(bytes.length());
    out.writeBytes(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  /** Writes a length-prefixed UTF-8 string. */
  public FrameWriter text(String text) {
    raw(text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /** Writes a string, reusing its encoding if it equals the previous argument of this method. */
  FrameWriter name(String name) {
    if (!Objects.equals(name, lastName)) {
      byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
      if (encoded.length > MAX_CACHED_NAME_BYTES) {
        raw(encoded);
        return this;
      }
      lastNameBytes = encoded;
      lastName = name;
    }
    raw(lastNameBytes);
    return this;
  }

  private void raw(byte[] encoded) {
    varInt(encoded.length);
    need(encoded.length);
    out.writeBytes(encoded);
  }

  private void need(int bytes) {
    long length = (long) length() + bytes;
    if (length > limit) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "a message of at least "
              + length
              + " bytes exceeds the frame limit of "
              + limit
              + " bytes");
    }
  }
}
