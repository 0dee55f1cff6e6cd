package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cli.command.LineReader;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads TSV or JSON lines, which both have one record on each line. */
final class LineRecords extends RecordReader {
  private final LineReader lines;
  private final RecordFormat format;
  private final LineEndings ends = new LineEndings();
  private final HeaderPlace header = new HeaderPlace();

  LineRecords(
      InputStream in, RecordFormat format, boolean isFormatChosen, Consumer<String> warnings) {
    super(isFormatChosen, warnings);
    this.lines = new LineReader(in);
    this.format = format;
  }

  @Override
  long line() {
    return lines.lines();
  }

  @Override
  @Nullable FileRecord parseNext() throws IOException {
    boolean isMarked = false;
    for (int whole = lines.next(); whole >= 0; whole = lines.next()) {
      rejectBareCarriageReturns(whole);
      byte[] line = lines.line();
      int length =
          format == RecordFormat.TSV
              ? ends.contentLength(line, whole, lines.isTerminated())
              : whole;
      if (isBlank(line, length)) {
        isMarked = whole == 0;
      } else if (format == RecordFormat.JSON) {
        return JsonRecords.parse(UnsafeBytes.wrap(line, 0, length));
      } else {
        FileRecord record = parseTsv(line, length);
        check(record, isMarked, length < whole);
        return record;
      }
    }
    return null;
  }

  private void rejectBareCarriageReturns(int length) {
    if (line() > 1 || lines.isTerminated()) {
      return;
    }
    for (int i = 0; i < length - 1; i++) {
      if (lines.line()[i] == '\r') {
        throw new UsageException(
            "the file has carriage returns but no line feed; end every record with a line feed");
      }
    }
  }

  /** Tabs without a key count as blank, because spreadsheets export empty rows that way. */
  private boolean isBlank(byte[] line, int length) {
    boolean tab = false;
    for (int i = 0; i < length; i++) {
      tab |= line[i] == '\t';
      if (line[i] != ' ' && line[i] != '\t' && line[i] != '\r') {
        return false;
      }
    }
    return !tab || line[0] == '\t' || format == RecordFormat.JSON;
  }

  private static FileRecord parseTsv(byte[] line, int length) {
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
    return new FileRecord(
        Bytes.copyOf(line, 0, tab), Bytes.copyOf(line, tab + 1, length - tab - 1));
  }

  /**
   * Looks for what a spreadsheet adds to TSV. A dump may hold any bytes, but its lines never end in
   * CRLF, and it puts an empty line before an entry that resembles a header.
   */
  private void check(FileRecord record, boolean isMarked, boolean endsInCrlf) {
    if (header.isTakenBy(record) && !isMarked) {
      doubt(format, "the line looks like a header", "remove it and any title above it");
    }
    // A spreadsheet quotes a cell for a comma or a quote in it. Any other such value may be JSON.
    if (endsInCrlf
        && isQuoted(record.value())
        && record
            .value()
            .slice(1, record.value().length() - 1)
            .toUtf8()
            .chars()
            .anyMatch(c -> c == '"' || c == ',')) {
      doubt(format, "the value is in quotes", "save the file as CSV in UTF-8");
    }
    boolean isQuoted = isQuoted(record.key());
    if (isQuoted || !record.isText()) {
      String finding = isQuoted ? "the key is in quotes" : "the line is not valid UTF-8";
      if (endsInCrlf) {
        doubt(format, finding, "save the file as CSV in UTF-8");
      } else {
        mention(finding);
      }
    }
  }

  private static boolean isQuoted(Bytes cell) {
    return cell.length() > 1 && cell.byteAt(0) == '"' && cell.byteAt(cell.length() - 1) == '"';
  }
}
