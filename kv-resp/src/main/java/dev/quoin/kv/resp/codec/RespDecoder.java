package dev.quoin.kv.resp.codec;

import io.netty.buffer.ByteBuf;

/**
 * Finds the commands in what a client sends, without copying them.
 *
 * <pre>
 *   *2\r\n$3\r\nGET\r\n$6\r\nuser:1\r\n      an array of bulk strings
 *   GET user:1\r\n                           an inline command, for people
 * </pre>
 *
 * <p>A command that has arrived in part is found again without looking at its first part anew, so
 * that one sent byte by byte costs no more than one sent at once. Lengths are compared with the
 * limit before anything is done about them, and memory grows with what has arrived, never with what
 * was announced.
 */
public final class RespDecoder {
  /** How many arguments a command may have. */
  static final int MAX_ARGUMENTS = 1 << 17;

  /** How long an inline command may be, as in Redis. */
  static final int LONGEST_INLINE_BYTES = 64 << 10;

  private static final int NOT_KNOWN = -1;
  private static final long INCOMPLETE = Long.MIN_VALUE;
  private static final long NO_NUMBER = Long.MIN_VALUE + 1;

  private final int longestCommandBytes;
  private final RespArguments arguments = new RespArguments();
  private int expected = NOT_KNOWN;
  private int bulkLength = NOT_KNOWN;

  /** How far the command was looked at, from its start. */
  private int position;

  /** Where the line ended that {@link #number} read last, from the start of the command. */
  private int lineEnd;

  public RespDecoder(int longestCommandBytes) {
    this.longestCommandBytes = longestCommandBytes;
  }

  /**
   * Finds the command that begins at the reader index, which stays where it is.
   *
   * @return whether it is whole: then {@link #arguments} are its arguments, of which there may be
   *     none, until {@link #skip}
   */
  public boolean decode(ByteBuf in) throws ProtocolFault {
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

  /** Takes the whole command off the front of the buffer. */
  public void skip(ByteBuf in) {
    in.skipBytes(position);
    position = 0;
    expected = NOT_KNOWN;
    bulkLength = NOT_KNOWN;
    arguments.clear();
  }

  private boolean beginArray(ByteBuf in) throws ProtocolFault {
    long count = number(in, 1);
    if (count == INCOMPLETE) {
      return false;
    }
    if (count == NO_NUMBER || count > MAX_ARGUMENTS) {
      throw new ProtocolFault("invalid multibulk length");
    }
    expected = (int) Math.max(0, count);
    position = lineEnd;
    return array(in);
  }

  private boolean array(ByteBuf in) throws ProtocolFault {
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
        throw new ProtocolFault("expected CRLF behind a bulk string of " + bulkLength + " bytes");
      }
      arguments.add(position, bulkLength);
      position = end + 2;
      bulkLength = NOT_KNOWN;
    }
    arguments.locate(in, start);
    return true;
  }

  private boolean beginBulk(ByteBuf in) throws ProtocolFault {
    if (in.readableBytes() == position) {
      return false;
    }
    byte type = in.getByte(in.readerIndex() + position);
    if (type != '$') {
      throw new ProtocolFault("expected '$', got '" + shown(type) + "'");
    }
    long length = number(in, position + 1);
    if (length == INCOMPLETE) {
      return false;
    }
    if (length < 0 || length > longestCommandBytes) {
      throw new ProtocolFault("invalid bulk length");
    }
    if (lineEnd + length > longestCommandBytes) {
      throw new ProtocolFault(
          "too long a command (expected: at most " + longestCommandBytes + " bytes)");
    }
    position = lineEnd;
    bulkLength = (int) length;
    return true;
  }

  /** Reads the number that a line holds from {@code from} on, which ends with CRLF. */
  private long number(ByteBuf in, int from) throws ProtocolFault {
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
        // As Redis reads numbers: 01 is none.
        boolean isNumber =
            in.getByte(start + at + 1) == '\n'
                && (in.getByte(start + first) != '0' || at == first + 1);
        return isNumber ? (negative ? -value : value) : NO_NUMBER;
      }
      if (digit < '0' || digit > '9' || at - first >= RespNumbers.LONGEST - 2) {
        return NO_NUMBER;
      }
      value = value * 10 + (digit - '0');
    }
    return INCOMPLETE;
  }

  private boolean inline(ByteBuf in) throws ProtocolFault {
    int start = in.readerIndex();
    int newline = in.indexOf(start + position, in.writerIndex(), (byte) '\n');
    int length = newline < 0 ? in.readableBytes() : newline - start;
    if (length > LONGEST_INLINE_BYTES) {
      throw new ProtocolFault("too big inline request");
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
