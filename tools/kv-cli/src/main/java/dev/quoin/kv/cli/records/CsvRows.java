package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits the lines of a CSV file (RFC 4180) into rows of fields. Not thread-safe. */
final class CsvRows {
  /** Makes the first unquoted comma or semicolon the separator. */
  static final int UNKNOWN_SEPARATOR = -1;

  private static final Pattern PADDED_HEADER =
      Pattern.compile(
          "(?i)(?=.* ) *(\"?)(key|value)\\1 *[,;|:\t] *(\"?)(?!\\2)(key|value)\\3[ ,;|:\t]*\r?");

  private static final Pattern PADDED_NAME =
      Pattern.compile("(?i)[,;|:\t] +\"?(key|value)\"? *([,;|:\t]|$)");

  private final List<Bytes> fields = new ArrayList<>();
  private final ByteArrayOutputStream field = new ByteArrayOutputStream();
  private int separator;
  private boolean isQuoted;
  private boolean isPadded;

  /** The length of the current field up to its closing quote, which is never padding. */
  private int quotedLength;

  CsvRows(int separator) {
    this.separator = separator;
  }

  int separator() {
    return separator;
  }

  /** Returns whether the last line ended inside quotes, so that the row continues on the next. */
  boolean isOpen() {
    return isQuoted;
  }

  /**
   * Like {@link #add}, for a line that may be the header. If the header has spaces around its
   * names, they are removed from it and from the rows that follow.
   */
  @Nullable List<Bytes> addPossibleHeader(byte[] line, int length) {
    if (!isQuoted) {
      String text = new String(line, 0, length, StandardCharsets.ISO_8859_1);
      isPadded =
          PADDED_HEADER.matcher(text).matches()
              || (PADDED_NAME.matcher(text).find() && namesFurtherColumns(line, length));
    }
    return add(line, length);
  }

  private boolean namesFurtherColumns(byte[] line, int length) {
    CsvRows padded = new CsvRows(separator);
    padded.isPadded = true;
    List<Bytes> row = padded.add(line, length);
    Columns columns = row == null ? null : Columns.ofHeader(row);
    return columns != null && !columns.ignored().isEmpty();
  }

  /**
   * Parses a line without its line feed. Returns the row that the line completes, or null if the
   * row is blank or continues on the next line.
   */
  @Nullable List<Bytes> add(byte[] line, int length) {
    if (isQuoted) {
      field.write('\n');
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

  private @Nullable List<Bytes> endRow() {
    endField();
    List<Bytes> row = List.copyOf(fields);
    fields.clear();
    if (row.stream().allMatch(Bytes::isEmpty)
        || (row.size() == 1 && row.get(0).toUtf8().isBlank())) {
      return null;
    }
    return row;
  }
}
