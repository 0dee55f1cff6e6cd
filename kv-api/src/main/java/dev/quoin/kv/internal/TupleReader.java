package dev.quoin.kv.internal;

import java.io.ByteArrayOutputStream;
import java.util.UUID;

/**
 * Reads what a {@link TupleWriter} has written. Throws {@link IllegalArgumentException} for any
 * other input, so that no two keys decode to the same record.
 */
public final class TupleReader {
  /** The kinds of elements. */
  public enum Kind {
    BYTES,
    STRING,
    INTEGER,
    FLAG,
    UUID
  }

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
