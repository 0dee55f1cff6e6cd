package dev.quoin.kv.internal.text;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Tells text from other bytes. Overlong forms and encoded surrogates are not valid UTF-8. */
public final class Utf8 {
  private static final int BUFFER_CHARS = 1024;

  private Utf8() {}

  /** Returns the text, or null if the bytes are not valid UTF-8. */
  public static @Nullable String decode(Bytes bytes) {
    return isValid(bytes) ? bytes.toUtf8() : null;
  }

  /** Returns whether the bytes are valid UTF-8, without holding their text. */
  public static boolean isValid(Bytes bytes) {
    byte[] array = UnsafeBytes.array(bytes);
    int from = UnsafeBytes.offset(bytes);
    int end = from + bytes.length();
    // Most text is ASCII, which needs no decoder.
    while (from < end && array[from] >= 0) {
      from++;
    }
    return from == end || decodes(ByteBuffer.wrap(array, from, end - from));
  }

  private static boolean decodes(ByteBuffer in) {
    CharBuffer out = CharBuffer.allocate(Math.min(in.remaining(), BUFFER_CHARS));
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CoderResult result;
    do {
      result = decoder.decode(in, out.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }
}
