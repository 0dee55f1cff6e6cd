package dev.quoin.kv.cli;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the records of a CSV file (RFC 4180) with two columns. The first comma or semicolon
 * outside quotes decides the separator, and a first row {@code key,value} is a header. For one
 * thread.
 */
final class CsvRecords {
  private final List<Bytes> fields = new ArrayList<>();
  private final ByteArrayOutputStream field = new ByteArrayOutputStream();
  private int separator = -1;
  private boolean isQuoted;
  private boolean isFirstRow = true;

  /** Returns whether the last line ended within quotes, so that the record goes on. */
  boolean isOpen() {
    return isQuoted;
  }

  /** Takes a line without its line feed; returns the record that it completes, or null. */
  @Nullable FileRecord add(byte[] line, int length) {
    if (isQuoted) {
      field.write('\n');
    }
    for (int i = 0; i < length; i++) {
      byte next = line[i];
      if (isQuoted) {
        boolean isDoubled = next == '"' && i + 1 < length && line[i + 1] == '"';
        isQuoted = next != '"' || isDoubled;
        if (isQuoted) {
          field.write(next);
          i += isDoubled ? 1 : 0;
        }
      } else if (next == '"' && field.size() == 0) {
        isQuoted = true;
      } else if (next == separator || (separator < 0 && (next == ',' || next == ';'))) {
        separator = next;
        endField();
      } else if (next != '\r' || i + 1 < length) {
        field.write(next);
      }
    }
    return isQuoted ? null : endRow();
  }

  private void endField() {
    fields.add(Bytes.copyOf(field.toByteArray()));
    field.reset();
  }

  private @Nullable FileRecord endRow() {
    endField();
    List<Bytes> row = List.copyOf(fields);
    fields.clear();
    if (row.stream().allMatch(Bytes::isEmpty)) {
      return null;
    } else if (row.size() != 2) {
      throw new UsageException(
          row.size()
              + " CSV fields (expected: key,value; put quotes around a field that contains the separator)");
    } else if (row.get(0).isEmpty()) {
      throw new UsageException("the key is empty (expected: key,value)");
    }
    boolean isHeader =
        isFirstRow
            && row.get(0).toUtf8().equalsIgnoreCase("key")
            && row.get(1).toUtf8().equalsIgnoreCase("value");
    isFirstRow = false;
    return isHeader ? null : new FileRecord(row.get(0), row.get(1));
  }
}
