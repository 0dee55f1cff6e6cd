package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a CSV file whose lines end in a carriage return alone, such as Excel's "CSV (Macintosh)".
 *
 * <p>Quoted fields may contain both CR and LF. The stream therefore exchanges the two, which gives
 * the parser ordinary lines at the same offsets, and {@link #restore} undoes that in each record.
 */
final class CarriageReturnLines extends FilterInputStream {
  /** A quote opens a field only after a separator, padding, a line ending or a closing quote. */
  private static final String BEFORE_OPENING_QUOTE = ",;|:\t \r\"";

  CarriageReturnLines(InputStream in) {
    super(in);
  }

  /** Returns whether the start of a file has a CR, but no LF, outside quotes. */
  static boolean areUsedIn(byte[] head) {
    boolean isQuoted = false;
    boolean found = false;
    for (int i = 0; i < head.length; i++) {
      if (head[i] == '"') {
        isQuoted = !isQuoted && (i == 0 || BEFORE_OPENING_QUOTE.indexOf(head[i - 1]) >= 0);
      } else if (!isQuoted && head[i] == '\n') {
        return false;
      } else if (!isQuoted && head[i] == '\r') {
        // The last byte may be the first half of a CRLF.
        found |= i + 1 < head.length;
      }
    }
    return found;
  }

  static FileRecord restore(FileRecord record) {
    return new FileRecord(exchange(record.key()), exchange(record.value()), record.expiry());
  }

  @Override
  public int read() throws IOException {
    return exchange(in.read());
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = in.read(bytes, offset, length);
    exchange(bytes, offset, count);
    return count;
  }

  private static Bytes exchange(Bytes field) {
    byte[] bytes = field.toByteArray();
    exchange(bytes, 0, bytes.length);
    return Bytes.copyOf(bytes);
  }

  private static void exchange(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      bytes[i] = (byte) exchange(bytes[i]);
    }
  }

  private static int exchange(int value) {
    return switch (value) {
      case '\r' -> '\n';
      case '\n' -> '\r';
      default -> value;
    };
  }
}
