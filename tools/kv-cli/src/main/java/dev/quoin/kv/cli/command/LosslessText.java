package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Converts between arbitrary bytes and strings without loss. A byte that is not valid UTF-8 is
 * represented by an unpaired surrogate from U+DC80 to U+DCFF, as in Python's PEP 383.
 */
public final class LosslessText {
  private static final int ESCAPE = 0xDC00;

  private LosslessText() {}

  /** Decodes {@code bytes} as UTF-8, escaping invalid bytes. */
  public static String of(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isMalformed()) {
      for (int i = 0; i < result.length(); i++) {
        out.put((char) (ESCAPE | (in.get() & 0xFF)));
      }
      result = decoder.decode(in, out, true);
    }
    return out.flip().toString();
  }

  /** Returns the bytes that {@code text} was decoded from. */
  public static Bytes bytes(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    int plain = 0;
    for (int i = 0; i < text.length(); i++) {
      if (isEscape(text, i)) {
        bytes.writeBytes(text.substring(plain, i).getBytes(UTF_8));
        bytes.write(text.charAt(i));
        plain = i + 1;
      }
    }
    bytes.writeBytes(text.substring(plain).getBytes(UTF_8));
    return Bytes.copyOf(bytes.toByteArray());
  }

  /** Returns whether {@code text} contains no escaped bytes. */
  public static boolean isText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isEscape(text, i)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isEscape(String text, int at) {
    return Character.isLowSurrogate(text.charAt(at))
        && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
  }
}
