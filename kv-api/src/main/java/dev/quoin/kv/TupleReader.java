package dev.quoin.kv;

import java.io.ByteArrayOutputStream;
import java.util.UUID;

/**
 * Reads what a {@link TupleWriter} has written. Throws {@link IllegalArgumentException} for any
 * other input, so that no two keys decode to the same record.
 */
final class TupleReader {
  private final Bytes input;
  private int position;

  TupleReader(Bytes input) {
    this.input = input;
  }

  String string() {
    return Codec.utf8().decode(terminated(TupleWriter.STRING, "a string"));
  }

  Bytes bytes() {
    return terminated(TupleWriter.BYTES, "bytes");
  }

  private Bytes terminated(int code, String what) {
    expect(next() == code, what);
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    while (true) {
      int next = next();
      if (next == 0 && !skipEscape()) {
        return UnsafeBytes.wrap(value.toByteArray());
      }
      value.write(next);
    }
  }

  private boolean skipEscape() {
    boolean isEscape =
        position < input.length() && input.byteAt(position) == (byte) TupleWriter.ESCAPE;
    position += isEscape ? 1 : 0;
    return isEscape;
  }

  long integer(long min, long max) {
    int length = next() - TupleWriter.ZERO;
    expect(Math.abs(length) <= Long.BYTES, "an integer");
    long value = length < 0 ? bigEndian(-1, -length) + 1 : bigEndian(0, length);
    expect(
        Long.signum(value) * TupleWriter.length(value) == length && value >= min && value <= max,
        "an integer in the range of its type");
    return value;
  }

  boolean flag() {
    int code = next();
    expect(code == TupleWriter.FALSE || code == TupleWriter.TRUE, "a boolean");
    return code == TupleWriter.TRUE;
  }

  UUID uuid() {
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

  void end() {
    expect(position == input.length(), "the end of the key");
  }

  private int next() {
    expect(position < input.length(), "more bytes");
    return input.byteAt(position++) & 0xFF;
  }

  private void expect(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException(
          "the tuple does not match at byte %s (expected: %s)".formatted(position, what));
    }
  }
}
