package dev.quoin.kv.listener.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;

/**
 * A parser that copies keys and values straight from its UTF-8 input. Jackson would decode them to
 * characters first, which takes up to eight times their size.
 *
 * <p>Jackson still checks the syntax of such a string, when it skips it to read the next token.
 */
public final class JsonInput extends JsonParserDelegate {
  /** The length of an escape with four hexadecimal digits. */
  private static final int UNICODE_ESCAPE_BYTES = 6;

  private final byte[] input;

  JsonInput(JsonParser parser, byte[] input) {
    super(parser);
    this.input = input;
  }

  /** Returns the UTF-8 of the current token, which must be a string. */
  Bytes utf8(String field) throws InvalidRequestException {
    int start = (int) currentTokenLocation().getByteOffset() + 1;
    if (start == 0) {
      // Jackson has no byte offsets if it takes input with zero bytes for UTF-16 or UTF-32.
      throw new StreamReadException(this, "the input is not UTF-8");
    }
    int end = closingQuote(start);
    // No escape is shorter than the bytes that it stands for.
    byte[] out = new byte[end - start];
    int length = 0;
    for (int at = start; at < end; ) {
      if (input[at] != '\\') {
        out[length++] = input[at++];
      } else if (input[at + 1] != 'u') {
        out[length++] = unescape(input[at + 1]);
        at += 2;
      } else {
        int point = codePoint(field, at, end);
        byte[] encoded = Character.toString(point).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(encoded, 0, out, length, encoded.length);
        length += encoded.length;
        at += UNICODE_ESCAPE_BYTES * Character.charCount(point);
      }
    }
    return UnsafeBytes.wrap(length == out.length ? out : Arrays.copyOf(out, length));
  }

  private int closingQuote(int start) {
    for (int at = start; at < input.length; at += input[at] == '\\' ? 2 : 1) {
      if (input[at] == '"') {
        return at;
      }
    }
    throw new StreamReadException(this, "a string has no closing quote");
  }

  private static byte unescape(byte escaped) {
    return switch (escaped) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default -> escaped;
    };
  }

  /** Reads a Unicode escape, or the two that form a surrogate pair. */
  private int codePoint(String field, int at, int end) throws InvalidRequestException {
    char first = codeUnit(at, end);
    if (!Character.isSurrogate(first)) {
      return first;
    }
    int next = at + UNICODE_ESCAPE_BYTES;
    char second = input[next] == '\\' && input[next + 1] == 'u' ? codeUnit(next, end) : 0;
    if (!Character.isSurrogatePair(first, second)) {
      throw new InvalidRequestException(
          "field \""
              + field
              + "\" contains an unpaired surrogate; send binary data as {\"base64\":\"…\"}");
    }
    return Character.toCodePoint(first, second);
  }

  private char codeUnit(int escape, int end) {
    int unit = 0;
    for (int at = escape + 2; at < escape + UNICODE_ESCAPE_BYTES; at++) {
      if (at == end || !HexFormat.isHexDigit(input[at])) {
        throw new StreamReadException(this, "a Unicode escape needs four hexadecimal digits");
      }
      unit = unit << 4 | HexFormat.fromHexDigit(input[at]);
    }
    return (char) unit;
  }
}
