package dev.quoin.kv.internal;

import java.io.ByteArrayOutputStream;
import java.util.UUID;

/** Writes the elements of a tuple in the format of FoundationDB's tuple layer. */
public final class TupleWriter {
  static final int BYTES = 0x01;
  static final int STRING = 0x02;

  /** The code of an integer is this plus its length in bytes, or minus it if negative. */
  static final int ZERO = 0x14;

  static final int FALSE = 0x26;
  static final int TRUE = 0x27;
  static final int UUID_CODE = 0x30;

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
