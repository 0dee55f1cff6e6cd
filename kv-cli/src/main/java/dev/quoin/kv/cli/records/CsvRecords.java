package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a two-column CSV file (RFC 4180). Excel's {@code sep=} line, or else the first unquoted
 * comma or semicolon, determines the separator. An optional header determines the {@link Columns}.
 * Spaces around a field are data, unless the header has them too. Not thread-safe.
 */
final class CsvRecords {
  static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=([,;|:\t])\"?\r?");

  private static final Pattern PADDED_HEADER =
      Pattern.compile(
          "(?i)(?=.* ) *(\"?)(key|value)\\1 *[,;|:\t] *(\"?)(?!\\2)(key|value)\\3[ ,;|:\t]*\r?");

  private final List<Bytes> fields = new ArrayList<>();
  private final ByteArrayOutputStream field = new ByteArrayOutputStream();
  private int separator = -1;
  private boolean isQuoted;
  private boolean isFirstRow = true;
  private boolean isPadded;
  private Columns columns = Columns.DEFAULT;

  /** The length of the current field up to its closing quote, which is never padding. */
  private int quotedLength;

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
    } else if (isFirstRow) {
      String text = new String(line, 0, length, StandardCharsets.ISO_8859_1);
      Matcher declared = SEPARATOR_LINE.matcher(text);
      if (separator < 0 && declared.matches()) {
        separator = declared.group(1).charAt(0);
        return null;
      }
      isPadded = PADDED_HEADER.matcher(text).matches();
    }
    for (int i = 0; i < length; i++) {
      byte next = line[i];
      if (isPadded && !isQuoted && next == ' ' && field.size() == 0) {
        continue;
      }
      if (isQuoted) {
        boolean isDoubled = next == '"' && i + 1 < length && line[i + 1] == '"';
        isQuoted = next != '"' || isDoubled;
        if (isQuoted) {
          field.write(next);
          i += isDoubled ? 1 : 0;
        }
        quotedLength = field.size();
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
    byte[] bytes = field.toByteArray();
    int length = bytes.length;
    while (isPadded && length > quotedLength && bytes[length - 1] == ' ') {
      length--;
    }
    fields.add(Bytes.copyOf(bytes, 0, length));
    quotedLength = 0;
    field.reset();
  }

  private @Nullable FileRecord endRow() {
    endField();
    List<Bytes> row = List.copyOf(fields);
    fields.clear();
    if (row.stream().allMatch(Bytes::isEmpty)
        || (row.size() == 1 && row.get(0).toUtf8().isBlank())) {
      return null;
    }
    Columns header = isFirstRow ? Columns.ofHeader(row) : null;
    isFirstRow = false;
    if (header == null) {
      return columns.record(row);
    }
    columns = header;
    return null;
  }
}
