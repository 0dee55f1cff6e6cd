package dev.quoin.kv.resp.codec;

import io.netty.buffer.ByteBuf;

/**
 * Decodes commands in place, without copying them. The decoder of netty-codec-redis would allocate
 * objects for the array, for every bulk string and for its chunks.
 *
 * <pre>
 *   *2\r\n$3\r\nGET\r\n$6\r\nuser:1\r\n      an array of bulk strings
 *   GET user:1\r\n                           an inline command
 * </pre>
 *
 * <p>Decoding of an incomplete command resumes where it stopped, so the cost is linear even if the
 * command arrives byte by byte. Declared lengths are checked against the limit before use, and
 * memory grows only with the bytes actually received.
 */
public final class RespDecoder {
  /** The maximum number of arguments of a command. */
  static final int MAX_ARGUMENTS = 1 << 17;

  /** The maximum length of an inline command, as in Redis. */
  static final int MAX_INLINE_BYTES = 64 << 10;

  private static final int NOT_KNOWN = -1;
  private static final long INCOMPLETE = Long.MIN_VALUE;
  private static final long NO_NUMBER = Long.MIN_VALUE + 1;

  private final int maxCommandBytes;
  private final RespArguments arguments = new RespArguments();
  private int expected = NOT_KNOWN;
  private int bulkLength = NOT_KNOWN;

  /** The offset from the start of the command up to which it has been decoded. */
  private int position;

  /** The offset from the start of the command just past the line last read by {@link #number}. */
  private int lineEnd;

  public RespDecoder(int maxCommandBytes) {
    this.maxCommandBytes = maxCommandBytes;
  }

  /**
   * Decodes the command at the reader index, without moving the index.
   *
   * @return whether the command is complete; if so, {@link #arguments}, which may be empty, are
   *     valid until {@link #skip}
   */
  public boolean decode(ByteBuf in) throws RespProtocolException {
    if (!in.isReadable()) {
      return false;
    }
    if (expected == NOT_KNOWN) {
      return in.getByte(in.readerIndex()) == '*' ? beginArray(in) : inline(in);
    }
    return array(in);
  }

  public RespArguments arguments() {
    return arguments;
  }

  /** Consumes the decoded command and resets the decoder. */
  public void skip(ByteBuf in) {
    in.skipBytes(position);
    position = 0;
    expected = NOT_KNOWN;
    bulkLength = NOT_KNOWN;
    arguments.clear();
  }

  private boolean beginArray(ByteBuf in) throws RespProtocolException {
    long count = number(in, 1);
    if (count == INCOMPLETE) {
      return false;
    }
    if (count == NO_NUMBER || count > MAX_ARGUMENTS) {
      throw new RespProtocolException("invalid multibulk length");
    }
    expected = (int) Math.max(0, count);
    position = lineEnd;
    return array(in);
  }

  private boolean array(ByteBuf in) throws RespProtocolException {
    int start = in.readerIndex();
    while (arguments.count() < expected) {
      if (bulkLength == NOT_KNOWN && !beginBulk(in)) {
        return false;
      }
      if (in.readableBytes() - position < bulkLength + 2) {
        return false;
      }
      int end = position + bulkLength;
      if (in.getByte(start + end) != '\r' || in.getByte(start + end + 1) != '\n') {
        throw new RespProtocolException(
            "expected CRLF after a bulk string of " + bulkLength + " bytes");
      }
      arguments.add(position, bulkLength);
      position = end + 2;
      bulkLength = NOT_KNOWN;
    }
    arguments.locate(in, start);
    return true;
  }

  private boolean beginBulk(ByteBuf in) throws RespProtocolException {
    if (in.readableBytes() == position) {
      return false;
    }
    byte type = in.getByte(in.readerIndex() + position);
    if (type != '$') {
      throw new RespProtocolException("expected '$', got '" + shown(type) + "'");
    }
    long length = number(in, position + 1);
    if (length == INCOMPLETE) {
      return false;
    }
    if (length < 0 || length > maxCommandBytes) {
      throw new RespProtocolException("invalid bulk length");
    }
    if (lineEnd + length > maxCommandBytes) {
      throw new RespProtocolException("command exceeds the limit of " + maxCommandBytes + " bytes");
    }
    position = lineEnd;
    bulkLength = (int) length;
    return true;
  }

  /** Parses the CRLF-terminated integer at offset {@code from}. */
  private long number(ByteBuf in, int from) throws RespProtocolException {
    int start = in.readerIndex();
    int end = in.readableBytes();
    boolean negative = from < end && in.getByte(start + from) == '-';
    int first = negative ? from + 1 : from;
    long value = 0;
    for (int at = first; at < end; at++) {
      byte digit = in.getByte(start + at);
      if (digit == '\r' && at > first) {
        if (at + 1 == end) {
          return INCOMPLETE;
        }
        lineEnd = at + 2;
        // Like Redis, reject leading zeros.
        boolean isNumber =
            in.getByte(start + at + 1) == '\n'
                && (in.getByte(start + first) != '0' || at == first + 1);
        return isNumber ? (negative ? -value : value) : NO_NUMBER;
      }
      if (digit < '0' || digit > '9' || at - first >= RespNumbers.MAX_LENGTH - 2) {
        return NO_NUMBER;
      }
      value = value * 10 + (digit - '0');
    }
    return INCOMPLETE;
  }

  private boolean inline(ByteBuf in) throws RespProtocolException {
    int start = in.readerIndex();
    int newline = in.indexOf(start + position, in.writerIndex(), (byte) '\n');
    int length = newline < 0 ? in.readableBytes() : newline - start;
    if (length > MAX_INLINE_BYTES) {
      throw new RespProtocolException("too big inline request");
    }
    if (newline < 0) {
      position = length;
      return false;
    }
    InlineCommand.parse(in, start, length, arguments);
    position = length + 1;
    return true;
  }

  private static String shown(byte b) {
    if (b == '\r' || b == '\n') {
      return " ";
    }
    return b >= ' ' && b < 0x7F ? String.valueOf((char) b) : String.format("\\x%02x", b);
  }
}
