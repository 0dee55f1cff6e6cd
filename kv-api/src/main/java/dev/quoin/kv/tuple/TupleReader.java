package dev.quoin.kv.tuple;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.UUID;

/**
 * Reads what a {@link TupleWriter} has written. Throws {@link IllegalArgumentException} for any
 * other input, so that no two keys decode to the same record.
 */
public final class TupleReader {
  /** The kinds of elements. */
  public enum Kind {
    NULL,
    BYTES,
    STRING,
    INTEGER,
    FLOAT,
    DOUBLE,
    DECIMAL,
    FLAG,
    UUID
  }

  /** A whole number with more zeros than this keeps its exponent, as in 1E+200. */
  private static final int MAX_PLAIN_ZEROS = 100;

  private final byte[] input;
  private int position;

  public TupleReader(byte[] input) {
    this.input = input;
  }

  public boolean hasNext() {
    return position < input.length;
  }

  /** Returns the kind of the next element. For an unknown code, {@link #integer} then fails. */
  public Kind peek() {
    expect(hasNext(), "more bytes");
    return switch (input[position]) {
      case TupleWriter.NULL -> Kind.NULL;
      case TupleWriter.FLOAT -> Kind.FLOAT;
      case TupleWriter.DOUBLE -> Kind.DOUBLE;
      case TupleWriter.DECIMAL -> Kind.DECIMAL;
      case TupleWriter.BYTES -> Kind.BYTES;
      case TupleWriter.STRING -> Kind.STRING;
      case TupleWriter.FALSE, TupleWriter.TRUE -> Kind.FLAG;
      case TupleWriter.UUID_CODE -> Kind.UUID;
      default -> Kind.INTEGER;
    };
  }

  /** Returns the bytes of a string, which may not be valid UTF-8. */
  public byte[] string() {
    return terminated(TupleWriter.STRING, "a string");
  }

  public byte[] bytes() {
    return terminated(TupleWriter.BYTES, "bytes");
  }

  private byte[] terminated(int code, String what) {
    expect(next() == code, what);
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    while (true) {
      int next = next();
      if (next == 0 && !skipEscape()) {
        return value.toByteArray();
      }
      value.write(next);
    }
  }

  private boolean skipEscape() {
    boolean isEscape = hasNext() && input[position] == (byte) TupleWriter.ESCAPE;
    position += isEscape ? 1 : 0;
    return isEscape;
  }

  public long integer(long min, long max) {
    int length = next() - TupleWriter.ZERO;
    expect(Math.abs(length) <= Long.BYTES, "an integer");
    long value = length < 0 ? bigEndian(-1, -length) + 1 : bigEndian(0, length);
    expect(
        Long.signum(value) * TupleWriter.length(value) == length && value >= min && value <= max,
        "an integer in the range of its type");
    return value;
  }

  /** Reads {@code count} nulls and returns true, or reads nothing if fewer follow. */
  public boolean skipNulls(int count) {
    for (int at = position; at < position + count; at++) {
      if (at == input.length || input[at] != TupleWriter.NULL) {
        return false;
      }
    }
    position += count;
    return true;
  }

  public float float32() {
    expect(next() == TupleWriter.FLOAT, "a float");
    int bits = (int) bigEndian(0, Float.BYTES);
    float value = Float.intBitsToFloat(bits < 0 ? bits ^ Integer.MIN_VALUE : ~bits);
    expect(TupleWriter.sortable(value) == bits, "the usual form of zero or NaN");
    return value;
  }

  public double float64() {
    expect(next() == TupleWriter.DOUBLE, "a double");
    long bits = bigEndian(0, Double.BYTES);
    double value = Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    expect(TupleWriter.sortable(value) == bits, "the usual form of zero or NaN");
    return value;
  }

  /** Returns a number without trailing zeros in its fraction. */
  public BigDecimal decimal() {
    expect(next() == TupleWriter.DECIMAL, "a decimal");
    long sign = integer(-1, 1);
    if (sign == 0) {
      return BigDecimal.ZERO;
    }
    long exponent = sign * integer(2L * Integer.MIN_VALUE, -2L * Integer.MIN_VALUE);
    String digits = digits(sign < 0 ? 0xFF : 0);
    long scale = digits.length() - exponent;
    expect(scale == (int) scale, "an exponent in the range of BigDecimal");
    BigDecimal value =
        new BigDecimal(new BigInteger(sign < 0 ? "-" + digits : digits), (int) scale);
    return scale < 0 && scale >= -MAX_PLAIN_ZEROS ? value.setScale(0) : value;
  }

  private String digits(int mask) {
    StringBuilder pairs = new StringBuilder();
    for (int pair = (next() ^ mask) - 1; pair >= 0; pair = (next() ^ mask) - 1) {
      expect(pair < 100, "two digits");
      pairs.append(pair / 10).append(pair % 10);
    }
    String digits = pairs.toString();
    expect(
        !digits.isEmpty() && !digits.startsWith("0") && !digits.endsWith("00"),
        "digits without a leading or trailing zero");
    return digits.endsWith("0") ? digits.substring(0, digits.length() - 1) : digits;
  }

  public boolean flag() {
    int code = next();
    expect(code == TupleWriter.FALSE || code == TupleWriter.TRUE, "a boolean");
    return code == TupleWriter.TRUE;
  }

  public UUID uuid() {
    expect(next() == TupleWriter.UUID_CODE, "a UUID");
    return new UUID(bigEndian(0, Long.BYTES), bigEndian(0, Long.BYTES));
  }

  private long bigEndian(long high, int length) {
    long bits = high;
    for (int i = 0; i < length; i++) {
      bits = bits << Byte.SIZE | next();
    }
    return bits;
  }

  public void end() {
    expect(!hasNext(), "the end of the key");
  }

  private int next() {
    expect(hasNext(), "more bytes");
    return input[position++] & 0xFF;
  }

  private void expect(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException(
          "the tuple does not match at byte %s (expected: %s)".formatted(position, what));
    }
  }
}
