package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.LineReader;
import dev.quoin.kv.cli.command.TextInput;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads records from a file and tracks its position, so that an interrupted load can resume. */
final class RecordReader {
  private final LineReader lines;
  private final RecordFormat format;
  private final LineEndings ends = new LineEndings();
  private final CsvRecords csv;
  private final boolean hasCarriageReturnLines;
  private String warning = "";

  /** Creates a reader for input in UTF-8, or in UTF-16 with a byte-order mark. */
  RecordReader(InputStream in, RecordFormat format) throws IOException {
    InputStream text = TextInput.utf8(in);
    CsvPreamble preamble = CsvPreamble.NONE;
    boolean usesCarriageReturns = false;
    if (format == RecordFormat.CSV) {
      byte[] head = CsvPreamble.readHead(text);
      usesCarriageReturns = CarriageReturnLines.areUsedIn(head);
      if (usesCarriageReturns) {
        text = new CarriageReturnLines(unread(head, text));
        head = CsvPreamble.readHead(text);
      }
      preamble = CsvPreamble.of(head);
      text = unread(head, text);
    }
    this.hasCarriageReturnLines = usesCarriageReturns;
    this.lines = new LineReader(text);
    this.csv = new CsvRecords(preamble);
    this.format = format;
  }

  private static InputStream unread(byte[] head, InputStream rest) throws IOException {
    PushbackInputStream whole = new PushbackInputStream(rest, CsvPreamble.MAX_HEAD_BYTES);
    whole.unread(head);
    return whole;
  }

  /** Returns the offset of the first byte after the last record read. */
  long offset() {
    return lines.offset();
  }

  long lines() {
    return lines.lines();
  }

  /**
   * Returns a warning about the first suspicious record that was accepted, or "" if there is none.
   */
  String warning() {
    return warning;
  }

  /** Returns a warning for each row and column of a CSV file that is not loaded. */
  List<String> skipped() {
    return csv.skipped();
  }

  /** Returns the checksum of the bytes before {@link #offset}. */
  long checksum() {
    return lines.checksum();
  }

  /** Returns the next record, or null at the end. Fails with the line number if it is malformed. */
  @Nullable FileRecord next() throws IOException {
    if (format == RecordFormat.CSV) {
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
      return format == RecordFormat.TSV
          ? warnIfHeader(parseTsv(length))
          : JsonRecords.parse(Arrays.copyOf(lines.line(), length));
    } catch (UsageException e) {
      throw withLineNumber(e);
    }
  }

  private @Nullable FileRecord nextCsv() throws IOException {
    long first = lines() + 1;
    for (int length = readLine(); length >= 0; length = readLine()) {
      warnIfNotUtf8(length);
      try {
        FileRecord record = csv.add(lines.line(), length);
        if (record != null) {
          return warnIfHeader(
              hasCarriageReturnLines ? CarriageReturnLines.restore(record) : record);
        }
      } catch (UsageException e) {
        throw withLineNumber(e);
      }
      first = csv.isOpen() ? first : lines() + 1;
    }
    if (csv.isOpen()) {
      throw new UsageException("line " + first + ": unclosed quote");
    }
    return null;
  }

  private void warnIfNotUtf8(int length) {
    if (warning.isEmpty() && !TextInput.isUtf8(lines.line(), length)) {
      warning = "line " + lines() + " is not valid UTF-8; keys and values are loaded as raw bytes";
    }
  }

  /** Such a record may be real data, as in a dump, so it is not skipped. */
  private FileRecord warnIfHeader(FileRecord record) {
    if (warning.isEmpty() && Columns.resemblesHeader(record)) {
      warning =
          "line %s looks like a header but was loaded as an entry; if it is one, delete the key \"%s\" and any title rows above it"
              .formatted(lines(), record.key());
    }
    return record;
  }

  /** Skips to the offset {@code bytes}. Returns false if no line ends exactly at that offset. */
  boolean skip(long bytes) throws IOException {
    while (offset() < bytes) {
      if (format == RecordFormat.CSV ? nextCsv() == null : readLine() < 0) {
        return false;
      }
    }
    return offset() == bytes;
  }

  /** Reads a line and returns its length without the line ending, or -1 at the end of the file. */
  private int readLine() throws IOException {
    int length = lines.next();
    if (length < 0) {
      return -1;
    }
    try {
      rejectBareCarriageReturns(length);
      return format == RecordFormat.TSV
          ? ends.contentLength(lines.line(), length, lines.isTerminated())
          : length;
    } catch (UsageException e) {
      throw withLineNumber(e);
    }
  }

  private void rejectBareCarriageReturns(int length) {
    if (lines() > 1 || lines.isTerminated()) {
      return;
    }
    for (int i = 0; i < length - 1; i++) {
      if (lines.line()[i] == '\r') {
        throw new UsageException(
            "the file has carriage returns but no line feed; end every record with a line feed");
      }
    }
  }

  UsageException withLineNumber(UsageException failure) {
    return new UsageException("line " + lines() + ": " + failure.getMessage());
  }

  /**
   * Returns whether the line is blank. Tabs without a key count as blank, because spreadsheets
   * export empty rows that way.
   */
  private boolean isBlank(int length) {
    byte[] line = lines.line();
    boolean tab = false;
    for (int i = 0; i < length; i++) {
      tab |= line[i] == '\t';
      if (line[i] != ' ' && line[i] != '\t' && line[i] != '\r') {
        return false;
      }
    }
    return !tab || line[0] == '\t' || format == RecordFormat.JSON;
  }

  private FileRecord parseTsv(int length) {
    byte[] line = lines.line();
    int tab = 0;
    while (tab < length && line[tab] != '\t') {
      tab++;
    }
    if (tab == length) {
      throw new UsageException(
          "no tab between key and value"
              + (new String(line, 0, length, StandardCharsets.ISO_8859_1).contains(",")
                  ? "; for comma-separated files, use --format csv"
                  : ""));
    }
    if (tab == 0) {
      throw new UsageException("the key is empty (expected: key<TAB>value)");
    }
    warnIfNotUtf8(length);
    if (warning.isEmpty() && tab > 1 && line[0] == '"' && line[tab - 1] == '"') {
      warning = "line " + lines() + " has a quoted key; the quotes are loaded as part of the key";
    }
    return new FileRecord(
        Bytes.copyOf(line, 0, tab), Bytes.copyOf(line, tab + 1, length - tab - 1));
  }
}
