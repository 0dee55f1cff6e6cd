package dev.quoin.kv.internal.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The bytes with which a text file announces its encoding. Editors on Windows save UTF-16, or UTF-8
 * with such a mark. Text without one is UTF-8.
 */
public enum ByteOrderMark {
  UTF_8(StandardCharsets.UTF_8, "\uFEFF"),
  UTF_16BE(StandardCharsets.UTF_16BE, "\uFEFF"),
  UTF_16LE(StandardCharsets.UTF_16LE, "\uFEFF"),
  NONE(StandardCharsets.UTF_8, "");

  /** The length of the longest mark. */
  public static final int MAX_BYTES = 3;

  private final Charset charset;
  private final String text;

  ByteOrderMark(Charset charset, String text) {
    this.charset = charset;
    this.text = text;
  }

  /** Returns the mark with which the bytes start. */
  public static ByteOrderMark of(byte[] start) {
    for (ByteOrderMark mark : values()) {
      byte[] bytes = mark.bytes();
      if (Arrays.equals(start, 0, Math.min(start.length, bytes.length), bytes, 0, bytes.length)) {
        return mark;
      }
    }
    return NONE;
  }

  /** Decodes a whole file, without its mark. Malformed input becomes U+FFFD. */
  public static String decode(byte[] file) {
    ByteOrderMark mark = of(file);
    return new String(file, mark.length(), file.length - mark.length(), mark.charset);
  }

  /** Returns the encoding of the text after the mark. */
  public Charset charset() {
    return charset;
  }

  /** Returns the length of the mark in bytes. */
  public int length() {
    return bytes().length;
  }

  private byte[] bytes() {
    return text.getBytes(charset);
  }
}
