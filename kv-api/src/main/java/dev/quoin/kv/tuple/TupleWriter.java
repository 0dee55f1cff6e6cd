package dev.quoin.kv.tuple;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.UUID;

/** Writes the elements of a tuple in the format of FoundationDB's tuple layer. */
public final class TupleWriter {
  static final int NULL = 0x00;
  static final int BYTES = 0x01;
  static final int STRING = 0x02;

  /** The code of an integer is this plus its length in bytes, or minus it if negative. */
  static final int ZERO = 0x14;

  static final int FLOAT = 0x20;
  static final int DOUBLE = 0x21;
  static final int FALSE = 0x26;
  static final int TRUE = 0x27;
  static final int UUID_CODE = 0x30;

  /** The first code that FoundationDB leaves to users. Its own decimals do not keep order. */
  static final int DECIMAL = 0x40;

  /** Follows a zero byte that is content, and not the end of a string. */
  static final int ESCAPE = 0xFF;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public void string(byte[] utf8) {
    terminated(STRING, utf8);
  }

  public void bytes(byte[] value) {
    terminated(BYTES, value);
  }

  private void terminated(int code, byte[] array) {
    out.write(code);
    int from = 0;
    int end = array.length;
    for (int i = from; i < end; i++) {
      if (array[i] == 0) {
        out.write(array, from, i + 1 - from);
        out.write(ESCAPE);
        from = i + 1;
      }
    }
    out.write(array, from, end - from);
    out.write(0);
  }

  /** Writes a negative number as the one's complement of its magnitude. */
  public void integer(long value) {
    int length = length(value);
    out.write(value < 0 ? ZERO - length : ZERO + length);
    bigEndian(value < 0 ? value - 1 : value, length);
  }

  /** Returns the number of bytes in the magnitude, which is unsigned for {@code Long.MIN_VALUE}. */
  static int length(long value) {
    return Long.BYTES - Long.numberOfLeadingZeros(value < 0 ? -value : value) / Byte.SIZE;
  }

  public void nothing() {
    out.write(NULL);
  }

  /** Like {@link #float64}. */
  public void float32(float value) {
    out.write(FLOAT);
    bigEndian(sortable(value), Float.BYTES);
  }

  /** Writes -0.0 as 0.0, and every NaN as one value, which sorts last. */
  public void float64(double value) {
    out.write(DOUBLE);
    bigEndian(sortable(value), Double.BYTES);
  }

  /** Flips all bits of a negative number, and the sign bit of any other. */
  static int sortable(float value) {
    int bits = Float.floatToIntBits(value == 0 ? 0 : value);
    return bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE;
  }

  static long sortable(double value) {
    long bits = Double.doubleToLongBits(value == 0 ? 0 : value);
    return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
  }

  /**
   * Writes the number {@code sign * 0.digits * 10^exponent}, whose digits neither begin nor end
   * with a zero. The sign is an integer. Unless that is 0, there follow the integer {@code sign *
   * exponent}, a byte of 1 to 100 for each pair of digits, and a zero byte. A negative number has
   * the complements of those bytes.
   */
  public void decimal(BigDecimal value) {
    int sign = value.signum();
    out.write(DECIMAL);
    integer(sign);
    if (sign == 0) {
      return;
    }
    integer(sign * ((long) value.precision() - value.scale()));
    String digits = value.unscaledValue().abs().toString() + "0";
    int length = digits.length();
    while (digits.charAt(length - 1) == '0') {
      length--;
    }
    int mask = sign < 0 ? 0xFF : 0;
    for (int i = 0; i < length; i += 2) {
      out.write((Integer.parseInt(digits, i, i + 2, 10) + 1) ^ mask);
    }
    out.write(mask);
  }

  public void flag(boolean value) {
    out.write(value ? TRUE : FALSE);
  }

  public void uuid(UUID value) {
    out.write(UUID_CODE);
    bigEndian(value.getMostSignificantBits(), Long.BYTES);
    bigEndian(value.getLeastSignificantBits(), Long.BYTES);
  }

  private void bigEndian(long bits, int length) {
    for (int i = length - 1; i >= 0; i--) {
      out.write((int) (bits >>> (Byte.SIZE * i)));
    }
  }

  public byte[] finish() {
    return out.toByteArray();
  }
}
