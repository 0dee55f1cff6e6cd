package dev.quoin.kv.resp.codec;

import org.jspecify.annotations.Nullable;

/** Parses integers as Redis does, accepting only the canonical decimal form of a long. */
public final class RespNumbers {
  /** The maximum length of a long in decimal, including the sign. */
  public static final int MAX_LENGTH = 20;

  private RespNumbers() {}

  /** Parses an integer; returns null for any non-canonical text, such as +1 or 01. */
  public static @Nullable Long parse(String text) {
    if (text.isEmpty() || text.length() > MAX_LENGTH) {
      return null;
    }
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? number : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
