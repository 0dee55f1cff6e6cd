package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a two-column CSV file (RFC 4180). The first unquoted comma or semicolon determines the
 * separator. A first row of {@code key,value} is skipped as a header. Not thread-safe.
 */
final class CsvRecords {
  private final List<Bytes> fields = new ArrayList<>();
  private final ByteArrayOutputStream field = new ByteArrayOutputStream();
  private int separator = -1;
  private boolean isQuoted;
  private boolean isFirstRow = true;

  /**
   * Returns whether the last line ended inside quotes, so that the record continues on the next.
   */
  boolean isOpen() {
    return isQuoted;
  }

  /** Parses a line without its line feed. Returns the record that the line completes, or null. */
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
          "found "
              + row.size()
              + " CSV fields instead of 2 (key,value); quote any field that contains the"
              + " separator");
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
