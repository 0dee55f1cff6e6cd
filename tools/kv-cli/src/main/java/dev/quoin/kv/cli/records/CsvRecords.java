package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the records of a CSV file. Excel's {@code sep=} line, the header, or else the first
 * unquoted comma or semicolon determines the separator. An optional header determines the {@link
 * Columns}. Spaces around a field are data, unless the header has them too. Not thread-safe.
 */
final class CsvRecords {
  static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=([,;|:\t])\"?\r?");

  private final List<String> skipped;
  private CsvRows rows;
  private int linesToSkip;
  private boolean isFirstRow = true;
  private Columns columns = Columns.DEFAULT;

  CsvRecords(CsvPreamble preamble) {
    this.skipped = new ArrayList<>(preamble.warnings());
    this.rows = new CsvRows(preamble.separator());
    this.linesToSkip = preamble.lines();
  }

  /**
   * Returns whether the last line ended inside quotes, so that the record continues on the next.
   */
  boolean isOpen() {
    return rows.isOpen();
  }

  /** Returns a warning for each row and column that is not loaded. */
  List<String> skipped() {
    return List.copyOf(skipped);
  }

  /** Parses a line without its line feed. Returns the record that the line completes, or null. */
  @Nullable FileRecord add(byte[] line, int length) {
    if (linesToSkip > 0) {
      linesToSkip--;
      return null;
    }
    if (isFirstRow) {
      return addFirst(line, length);
    }
    List<Bytes> row = rows.add(line, length);
    return row == null ? null : columns.record(row);
  }

  private @Nullable FileRecord addFirst(byte[] line, int length) {
    if (!rows.isOpen() && rows.separator() == CsvRows.UNKNOWN_SEPARATOR) {
      Matcher declared =
          SEPARATOR_LINE.matcher(new String(line, 0, length, StandardCharsets.ISO_8859_1));
      if (declared.matches()) {
        rows = new CsvRows(declared.group(1).charAt(0));
        return null;
      }
    }
    List<Bytes> row = rows.addPossibleHeader(line, length);
    if (row == null) {
      return null;
    }
    isFirstRow = false;
    Columns header = Columns.ofHeader(row);
    if (header == null) {
      return columns.record(row);
    }
    columns = header;
    for (int column : header.ignored()) {
      skipped.add(
          "ignored column %s, \"%s\"; only the columns key and value are loaded"
              .formatted(column + 1, row.get(column).toUtf8()));
    }
    return null;
  }
}
