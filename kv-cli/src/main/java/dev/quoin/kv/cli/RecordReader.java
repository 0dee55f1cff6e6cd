package dev.quoin.kv.cli;

import dev.quoin.kv.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a file one by one, and knows how far it is, by which an interrupted load
 * finds its place again.
 */
final class RecordReader {
  private final LineReader lines;
  private final RecordForm form;
  private final LineEnds ends = new LineEnds();
  private final CsvRecords csv = new CsvRecords();
  private String oddity = "";

  /** Makes one that begins at the start of a file, which may be in UTF-8 or marked as UTF-16. */
  RecordReader(InputStream in, RecordForm form) throws IOException {
    this.lines = new LineReader(TextInput.utf8(in));
    this.form = form;
  }

  /** Returns the byte behind the last record. */
  long offset() {
    return lines.offset();
  }

  /** Returns how many lines were read. */
  long lines() {
    return lines.lines();
  }

  /** Returns what may be odd about the records, though all of it was taken; empty for nothing. */
  String oddity() {
    return oddity;
  }

  /** Returns the checksum of the bytes before {@link #offset}. */
  long checksum() {
    return lines.checksum();
  }

  /**
   * Reads the next record.
   *
   * @return the record, or {@code null} at the end of the file
   * @throws UsageException if the line is malformed, with its number
   */
  @Nullable FileRecord next() throws IOException {
    if (form == RecordForm.CSV) {
      return nextCsv();
    }
    int length = readLine();
    while (length >= 0 && isBlank(length)) {
      length = readLine();
    }
    if (length < 0) {
      return null;
    }
    try {
      return form == RecordForm.TSV
          ? parseTsv(length)
          : JsonRecords.parse(Arrays.copyOf(lines.line(), length));
    } catch (UsageException e) {
      throw inLine(e);
    }
  }

  private @Nullable FileRecord nextCsv() throws IOException {
    long first = lines() + 1;
    for (int length = readLine(); length >= 0; length = readLine()) {
      try {
        FileRecord record = csv.add(lines.line(), length);
        if (record != null) {
          return record;
        }
      } catch (UsageException e) {
        throw inLine(e);
      }
      first = csv.isOpen() ? first : lines() + 1;
    }
    if (csv.isOpen()) {
      throw new UsageException("line " + first + ": a quote is never closed");
    }
    return null;
  }

  /** Goes over {@code bytes} bytes of whole lines; false if the file has no line's end there. */
  boolean skip(long bytes) throws IOException {
    while (offset() < bytes) {
      if (form == RecordForm.CSV ? nextCsv() == null : readLine() < 0) {
        return false;
      }
    }
    return offset() == bytes;
  }

  /** Returns the length of the next line without its end; -1 at the end of the file. */
  private int readLine() throws IOException {
    int length = lines.next();
    if (length < 0) {
      return -1;
    }
    try {
      refuseBareReturns(length);
      return form == RecordForm.TSV ? ends.own(lines.line(), length, lines.isTerminated()) : length;
    } catch (UsageException e) {
      throw inLine(e);
    }
  }

  private void refuseBareReturns(int length) {
    if (lines() > 1 || lines.isTerminated()) {
      return;
    }
    for (int i = 0; i < length - 1; i++) {
      if (lines.line()[i] == '\r') {
        throw new UsageException(
            "carriage returns and no line feed (expected: lines that end in a line feed;"
                + " if this is one record, end it in one)");
      }
    }
  }

  private UsageException inLine(UsageException failure) {
    return new UsageException("line " + lines() + ": " + failure.getMessage());
  }

  /** Blank is also what spreadsheets make of an empty row: tabs without a key. */
  private boolean isBlank(int length) {
    byte[] line = lines.line();
    boolean tab = false;
    for (int i = 0; i < length; i++) {
      tab |= line[i] == '\t';
      if (line[i] != ' ' && line[i] != '\t' && line[i] != '\r') {
        return false;
      }
    }
    return !tab || line[0] == '\t' || form == RecordForm.JSON;
  }

  private FileRecord parseTsv(int length) {
    byte[] line = lines.line();
    int tab = 0;
    while (tab < length && line[tab] != '\t') {
      tab++;
    }
    if (tab == length) {
      throw new UsageException(
          "no tab (expected: key<TAB>value"
              + (new String(line, 0, length, StandardCharsets.ISO_8859_1).contains(",")
                  ? "; for commas, add --format csv)"
                  : ")"));
    }
    if (tab == 0) {
      throw new UsageException("the key is empty (expected: key<TAB>value)");
    }
    if (oddity.isEmpty()) {
      if (!TextInput.isUtf8(line, length)) {
        oddity = "line " + lines() + " is not UTF-8; the bytes of keys and values are kept";
      } else if (tab > 1 && line[0] == '"' && line[tab - 1] == '"') {
        oddity = "line " + lines() + " has its key in quotes, which are kept as a part of it";
      }
    }
    return new FileRecord(
        Bytes.copyOf(line, 0, tab), Bytes.copyOf(line, tab + 1, length - tab - 1));
  }
}
