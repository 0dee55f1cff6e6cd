package dev.quoin.kv.resp.codec;

import org.jspecify.annotations.Nullable;

/** Numbers as Redis reads them: what a long prints as, and nothing else. */
public final class RespNumbers {
  /** How long a number can be. */
  public static final int LONGEST = 20;

  private RespNumbers() {}

  /** Returns the number a text stands for; null for anything else, such as +1, 01 or a space. */
  public static @Nullable Long parse(String text) {
    if (text.isEmpty() || text.length() > LONGEST) {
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
