package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Parses the stored value of a counter: a 64-bit decimal integer without a plus sign, leading zeros
 * or spaces. A null value stands for an absent entry, which counts as 0.
 */
@Internal
public final class CounterValue {
  /** The length of the longest {@code long} in decimal, including the sign. */
  private static final int MAX_DIGITS = 20;

  private CounterValue() {}

  /**
   * Returns the number in a value.
   *
   * @param key the key, for the error message
   * @throws KvException CONDITION_FAILED if the value is not a counter
   */
  public static long parse(Bytes key, @Nullable Bytes value) {
    Long number = tryParse(value);
    if (number == null) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "key %s: the value is not a 64-bit decimal integer".formatted(key));
    }
    return number;
  }

  /** Returns the number in a value, or null if the value is not a counter. */
  public static @Nullable Long tryParse(@Nullable Bytes value) {
    if (value == null) {
      return 0L;
    } else if (value.isEmpty() || value.length() > MAX_DIGITS) {
      return null;
    }
    String text = value.toUtf8();
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? number : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
