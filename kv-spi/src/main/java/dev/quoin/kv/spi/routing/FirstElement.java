package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;

/**
 * Finds the end of the first element of a tuple key. Its results place stored keys in their shards,
 * so they must never change, even if {@code TupleCodec} gains a type.
 */
final class FirstElement {
  /** The length for a key that does not start with a complete element. */
  static final int NONE = -1;

  /** Follows a zero byte that is content, and not the end of a string. */
  static final int ESCAPE = 0xFF;

  /** The code of an integer is this plus its length in bytes, or minus it if negative. */
  private static final int ZERO = 0x14;

  private FirstElement() {}

  static int length(Bytes key) {
    int end =
        switch (at(key, 0)) {
          case 0x00, 0x26, 0x27 -> 1; // null, false and true
          case 0x01, 0x02 -> endOfString(key);
          case 0x20 -> 1 + Float.BYTES;
          case 0x21 -> 1 + Double.BYTES;
          case 0x30 -> 1 + 2 * Long.BYTES; // UUID
          case 0x40 -> endOfDecimal(key);
          default -> endOfInteger(key, 0);
        };
    return end > key.length() ? NONE : end;
  }

  private static int endOfString(Bytes key) {
    for (int i = 1; i < key.length(); i++) {
      if (at(key, i) == 0 && at(key, i + 1) != ESCAPE) {
        return i + 1;
      }
    }
    return NONE;
  }

  private static int endOfInteger(Bytes key, int from) {
    int length = Math.abs(at(key, from) - ZERO);
    return length > Long.BYTES ? NONE : from + 1 + length;
  }

  /** A decimal is a sign and, unless that is zero, an exponent and terminated digits. */
  private static int endOfDecimal(Bytes key) {
    int sign = at(key, 1) - ZERO;
    if (sign == 0) {
      return 2;
    }
    int digits = Math.abs(sign) == 1 ? endOfInteger(key, 3) : NONE;
    for (int i = digits; digits != NONE && i < key.length(); i++) {
      if (at(key, i) == (sign < 0 ? 0xFF : 0)) {
        return i + 1;
      }
    }
    return NONE;
  }

  private static int at(Bytes key, int index) {
    return index < key.length() ? key.byteAt(index) & 0xFF : NONE;
  }
}
