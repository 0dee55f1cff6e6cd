package dev.quoin.kv.internal.text;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.Arrays;

/** Percent-encoding of arbitrary bytes in URIs. */
public final class PercentEncoding {
  private static final String PLAIN = "-._~";

  private PercentEncoding() {}

  /**
   * Decodes a path segment or a query value. Only in a query does + stand for a space.
   *
   * @throws IllegalArgumentException if an escape is malformed
   */
  public static Bytes decode(String text, boolean isQuery) {
    byte[] bytes = new byte[text.length()];
    int length = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '%') {
        int high = i + 2 < text.length() ? Character.digit(text.charAt(i + 1), 16) : -1;
        int low = high < 0 ? -1 : Character.digit(text.charAt(i + 2), 16);
        if (low < 0) {
          throw new IllegalArgumentException(
              "% must be followed by two hexadecimal digits; write a literal % as %25");
        }
        bytes[length++] = (byte) (high << 4 | low);
        i += 2;
      } else {
        bytes[length++] = (byte) (isQuery && c == '+' ? ' ' : c);
      }
    }
    return UnsafeBytes.wrap(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
  }

  /** Escapes all but the unreserved characters of RFC 3986. */
  public static String encode(Bytes bytes) {
    StringBuilder text = new StringBuilder(bytes.length() + 16);
    for (int i = 0; i < bytes.length(); i++) {
      int b = bytes.byteAt(i) & 0xFF;
      if (b < 0x80 && (Character.isLetterOrDigit(b) || PLAIN.indexOf(b) >= 0)) {
        text.append((char) b);
      } else {
        text.append(String.format("%%%02X", b));
      }
    }
    return text.toString();
  }
}
