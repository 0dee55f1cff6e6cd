package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * The layout and constants of a native protocol frame. Fixed-width integers are big-endian.
 *
 * <pre>
 * 0             4      5       6            10
 * +-------------+------+-------+------------+------- … -------+
 * | length      | kind | flags | call ID    | body            |
 * +-------------+------+-------+------------+------- … -------+
 * </pre>
 *
 * <p>The length counts the bytes after the length field. The meaning of the flags depends on the
 * kind.
 *
 * <p>In a body, a <i>varint</i> is an unsigned 32-bit or 64-bit integer in groups of seven bits,
 * least significant first, with the high bit set on every byte but the last. <i>Bytes</i> are a
 * varint length followed by the data. A <i>text</i> is a UTF-8 string encoded as bytes.
 */
public final class Frame {
  /** The size of the length field, which the length does not include. */
  public static final int LENGTH_BYTES = 4;

  /** The combined size of the kind, flags and ID fields. */
  public static final int HEAD_BYTES = 6;

  /** A client request, preceded by its context. {@link ContextCodec} defines the flags. */
  public static final int REQUEST = 1;

  /** A response from the node. The {@link #LAST} flag ends the call. */
  public static final int ANSWER = 2;

  /** A failure that ends a call: error code number, outcome and message. */
  public static final int FAILURE = 3;

  /** The client's cancellation of a call. Has no body. */
  public static final int CANCEL = 4;

  /** Flow-control credit from the client: the number of further responses allowed, as a varint. */
  public static final int CREDIT = 5;

  /** A keep-alive probe. Has no body. */
  public static final int PING = 6;

  /** The reply to a ping, with the same ID. Has no body. */
  public static final int PONG = 7;

  /** Notice that the node is draining (code 0) or disconnecting: error code and message. */
  public static final int GO_AWAY = 8;

  /** A message between nodes: the 8-byte group ID followed by the payload. */
  public static final int PEER = 9;

  /** The flag that marks the final response of a call. */
  public static final int LAST = 1;

  private Frame() {}

  /** Returns a new buffer with a frame that has no body. */
  public static ByteBuf empty(ByteBufAllocator allocator, int kind, int id) {
    ByteBuf frame = allocator.ioBuffer(LENGTH_BYTES + HEAD_BYTES);
    return frame.writeInt(HEAD_BYTES).writeByte(kind).writeByte(0).writeInt(id);
  }

  /** Returns the error for a malformed frame, which closes the connection. */
  public static KvException malformed(String what) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "malformed frame: " + what);
  }
}
