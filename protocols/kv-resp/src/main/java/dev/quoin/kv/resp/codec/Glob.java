package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import java.util.Arrays;

/**
 * A Redis glob pattern, as in {@code SCAN MATCH}: {@code *} matches any bytes, {@code ?} one byte,
 * {@code [a-z]} and {@code [^a-z]} one byte of a class, and {@code \} escapes the next byte.
 * Patterns match bytes, not characters. Matching backtracks only to the last {@code *}, so its time
 * is bounded by the product of the pattern and text lengths.
 */
public final class Glob {
  private final byte[] pattern;

  public Glob(Bytes pattern) {
    this.pattern = pattern.toByteArray();
  }

  /** Returns the literal prefix that every match starts with. */
  public Bytes literalPrefix() {
    byte[] prefix = new byte[pattern.length];
    int length = 0;
    for (int at = 0; at < pattern.length; at++) {
      byte next = pattern[at];
      if (next == '*' || next == '?' || next == '[') {
        break;
      }
      if (next == '\\' && at + 1 < pattern.length) {
        next = pattern[++at];
      }
      prefix[length++] = next;
    }
    return Bytes.copyOf(Arrays.copyOf(prefix, length));
  }

  public boolean matches(Bytes text) {
    int at = 0;
    int textAt = 0;
    int afterStar = -1;
    int starText = 0;
    while (textAt < text.length()) {
      if (at < pattern.length && pattern[at] == '*') {
        afterStar = ++at;
        starText = textAt;
        continue;
      }
      int next = at < pattern.length ? matchOne(at, text.byteAt(textAt)) : -1;
      if (next >= 0) {
        at = next;
        textAt++;
      } else if (afterStar >= 0) {
        at = afterStar;
        textAt = ++starText;
      } else {
        return false;
      }
    }
    while (at < pattern.length && pattern[at] == '*') {
      at++;
    }
    return at == pattern.length;
  }

  /**
   * Matches {@code b} against the pattern element at {@code at}; returns the index of the next
   * element, or -1 on a mismatch.
   */
  private int matchOne(int at, byte b) {
    return switch (pattern[at]) {
      case '?' -> at + 1;
      case '[' -> matchClass(at + 1, b);
      case '\\' -> {
        int literal = at + 1 < pattern.length ? at + 1 : at;
        yield pattern[literal] == b ? literal + 1 : -1;
      }
      default -> pattern[at] == b ? at + 1 : -1;
    };
  }

  private int matchClass(int from, byte b) {
    int at = from;
    boolean negated = at < pattern.length && pattern[at] == '^';
    if (negated) {
      at++;
    }
    boolean found = false;
    while (at < pattern.length && pattern[at] != ']') {
      if (pattern[at] == '\\' && at + 1 < pattern.length) {
        at++;
      }
      int low = pattern[at] & 0xFF;
      int high = low;
      if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        high = pattern[at + 2] & 0xFF;
        at += 2;
      }
      int value = b & 0xFF;
      found |= value >= Math.min(low, high) && value <= Math.max(low, high);
      at++;
    }
    return found == negated ? -1 : Math.min(at + 1, pattern.length);
  }
}
