package dev.quoin.kv.resp.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Parses an inline command: a line of words separated by whitespace, with optional quotes. Inside
 * double quotes, {@code \n \r \t \b \a \xHH} are escape sequences and a backslash before any other
 * character yields that character. Inside single quotes, only {@code \'} is an escape.
 */
final class InlineCommand {
  private final byte[] line;
  private final byte[] words;
  private int at;
  private int filled;

  private InlineCommand(byte[] line) {
    this.line = line;
    // Unescaping never makes a word longer.
    this.words = new byte[line.length];
  }

  /** Adds the words of a line to {@code arguments}. The length excludes the line feed. */
  static void parse(ByteBuf in, int start, int length, RespArguments arguments)
      throws RespProtocolException {
    byte[] line = new byte[length];
    in.getBytes(start, line);
    InlineCommand command = new InlineCommand(line);
    command.split(arguments);
    arguments.locate(Unpooled.wrappedBuffer(command.words), 0);
  }

  private void split(RespArguments arguments) throws RespProtocolException {
    while (true) {
      while (at < line.length && isSpace(line[at])) {
        at++;
      }
      if (at == line.length) {
        return;
      }
      int begin = filled;
      word();
      arguments.add(begin, filled - begin);
    }
  }

  private void word() throws RespProtocolException {
    while (at < line.length && !isSpace(line[at])) {
      byte next = line[at++];
      if (next == '"' || next == '\'') {
        quoted(next);
        if (at < line.length && !isSpace(line[at])) {
          throw unbalanced();
        }
        return;
      }
      words[filled++] = next;
    }
  }

  private void quoted(byte quote) throws RespProtocolException {
    while (at < line.length) {
      byte next = line[at++];
      if (next == quote) {
        return;
      }
      boolean escaped = next == '\\' && at < line.length && (quote == '"' || line[at] == '\'');
      words[filled++] = escaped ? (quote == '"' ? escape() : line[at++]) : next;
    }
    throw unbalanced();
  }

  private byte escape() {
    byte next = line[at++];
    if (next == 'x' && at + 1 < line.length) {
      int high = Character.digit(line[at], 16);
      int low = Character.digit(line[at + 1], 16);
      if (high >= 0 && low >= 0) {
        at += 2;
        return (byte) (high << 4 | low);
      }
    }
    return switch (next) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 7;
      default -> next;
    };
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || (b >= '\t' && b <= '\r');
  }

  private static RespProtocolException unbalanced() {
    return new RespProtocolException("unbalanced quotes in request");
  }
}
