package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Percent-encodes keys. Bytes other than visible ASCII characters are written like {@code %E4}. */
final class KeyText {
  private KeyText() {}

  /** Encodes a key, truncating it with an ellipsis after {@code maxBytes} bytes. */
  static String of(Bytes key, int maxBytes) {
    StringBuilder text = new StringBuilder(key.length() + 8);
    for (int i = 0; i < Math.min(key.length(), maxBytes); i++) {
      int b = key.byteAt(i) & 0xFF;
      if (b > ' ' && b < 0x7F && b != '%') {
        text.append((char) b);
      } else {
        text.append('%')
            .append(Character.toUpperCase(Character.forDigit(b >> 4, 16)))
            .append(Character.toUpperCase(Character.forDigit(b & 0xF, 16)));
      }
    }
    return key.length() > maxBytes ? text.append('…').toString() : text.toString();
  }

  /** Decodes percent-encoded UTF-8 text. Throws INVALID_ARGUMENT for a malformed escape. */
  static Bytes parse(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(utf8.length);
    for (int i = 0; i < utf8.length; i++) {
      if (utf8[i] != '%') {
        bytes.write(utf8[i]);
        continue;
      }
      int high = i + 2 < utf8.length ? Character.digit(utf8[i + 1], 16) : -1;
      int low = i + 2 < utf8.length ? Character.digit(utf8[i + 2], 16) : -1;
      if (high < 0 || low < 0) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "invalid escape in '%s': %% must be followed by two hexadecimal digits; write %%25 for a percent sign"
                .formatted(text));
      }
      bytes.write(high << 4 | low);
      i += 2;
    }
    return Bytes.copyOf(bytes.toByteArray());
  }
}
