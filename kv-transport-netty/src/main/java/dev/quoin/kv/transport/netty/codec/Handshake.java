package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.listener.server.Match;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/**
 * The envelope of {@link Hello} and {@link Welcome}: magic bytes, a length and the fields.
 *
 * <p>The magic cannot be mistaken for text or TLS, because F5 is invalid in UTF-8 and starts no TLS
 * record. It ends with CRLF so that a line-based server that is contacted by mistake responds at
 * once, and the client can show that response.
 */
public final class Handshake {
  /** The maximum size of a handshake message, excluding the magic bytes and length. */
  public static final int MAX_BYTES = 16 << 10;

  /** The maximum size of a string in a handshake message. */
  static final int MAX_TEXT_BYTES = 2 << 10;

  private static final byte[] MAGIC = {(byte) 0xF5, 'Q', 'K', 'V', '\r', '\n'};
  private static final int LENGTH_BYTES = 2;

  private Handshake() {}

  /** Returns whether the available bytes, however few, match the start of the magic bytes. */
  public static boolean isMagic(ByteBuf buffer) {
    int length = Math.min(MAGIC.length, buffer.readableBytes());
    for (int i = 0; i < length; i++) {
      if (buffer.getByte(buffer.readerIndex() + i) != MAGIC[i]) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a connection's first bytes are the magic bytes. */
  public static Match recognise(ByteBuf buffer) {
    if (!isMagic(buffer)) {
      return Match.NO;
    }
    return buffer.readableBytes() >= MAGIC.length ? Match.YES : Match.MORE;
  }

  /** Returns whether the buffer holds a complete handshake message; throws if it is too long. */
  public static boolean isComplete(ByteBuf buffer) {
    if (buffer.readableBytes() < MAGIC.length + LENGTH_BYTES) {
      return false;
    }
    int length = buffer.getUnsignedShort(buffer.readerIndex() + MAGIC.length);
    if (length > MAX_BYTES) {
      throw Frame.malformed("handshake length: " + length + " (expected: <= " + MAX_BYTES + ")");
    }
    return buffer.readableBytes() >= MAGIC.length + LENGTH_BYTES + length;
  }

  /** Returns a reader for the fields. Later versions may append fields, which callers must skip. */
  static FrameReader fields(ByteBuf buffer) {
    buffer.skipBytes(MAGIC.length);
    int length = buffer.readUnsignedShort();
    FrameReader in = new FrameReader();
    in.beginFields(buffer, length);
    return in;
  }

  static void write(ByteBuf buffer, Consumer<FrameWriter> fields) {
    buffer.writeBytes(MAGIC);
    int at = buffer.writerIndex();
    buffer.writeShort(0);
    FrameWriter out = new FrameWriter();
    out.beginFields(buffer, MAX_BYTES);
    fields.accept(out);
    buffer.setShort(at, buffer.writerIndex() - at - LENGTH_BYTES);
  }
}
