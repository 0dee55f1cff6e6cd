package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.LineReader;
import dev.quoin.kv.cli.command.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.io.input.ProxyReader;
import org.jspecify.annotations.Nullable;

/** Reads the records of a CSV file. */
final class CsvRecords extends RecordReader {
  private final CsvLayout layout;
  private final boolean isDump;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private final HeaderPlace header = new HeaderPlace();
  private long line;
  private long rowBytes;

  CsvRecords(InputStream in, boolean isFormatChosen, Consumer<String> warnings) throws IOException {
    super(isFormatChosen, warnings);
    byte[] start = in.readNBytes(CsvLayout.MAX_HEAD_BYTES);
    String head = new String(start, ISO_8859_1);
    this.layout = CsvLayout.of(head);
    this.isDump = head.lines().findFirst().orElse("").equals(CsvCells.DUMP_HEADER);
    InputStream whole = new SequenceInputStream(new ByteArrayInputStream(start), in);
    this.parser = layout.format().parse(new BoundedRows(whole));
    this.rows = parser.iterator();
    layout.warnings().forEach(warnings);
  }

  @Override
  long line() {
    return line;
  }

  @Override
  @Nullable FileRecord parseNext() throws IOException {
    for (CSVRecord row = nextRow(); row != null; row = nextRow()) {
      if (row.getRecordNumber() > layout.skippedRows() && !CsvCells.isBlank(row)) {
        return record(CsvCells.of(row));
      }
    }
    return null;
  }

  private @Nullable CSVRecord nextRow() throws IOException {
    line = parser.getCurrentLineNumber() + 1;
    rowBytes = 0;
    try {
      return rows.hasNext() ? rows.next() : null;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof CSVException) {
        throw new UsageException("unclosed quote, or text after a closing one");
      }
      throw e.getCause();
    }
  }

  private FileRecord record(List<Bytes> row) {
    FileRecord record = layout.columns().record(row);
    for (int column : layout.columns().ignored()) {
      JsonRecords.rejectIfExpiry(layout.header().get(column).toUtf8(), row.get(column).toUtf8());
    }
    if (layout.header().isEmpty() && header.isTakenBy(record)) {
      doubt(RecordFormat.CSV, "the line looks like a header", "name the columns key and value");
    } else if (row.equals(layout.header()) && isDump) {
      // A dump may hold such an entry.
      mention("the line repeats the header");
    } else if (row.equals(layout.header())) {
      doubt(RecordFormat.CSV, "the line repeats the header", "remove it");
    }
    if (!record.isText()) {
      doubt(RecordFormat.CSV, "the line is not valid UTF-8", "save the file in UTF-8");
    }
    FileRecord unguarded =
        new FileRecord(CsvCells.unguard(record.key()), CsvCells.unguard(record.value()));
    if (isDump) {
      return unguarded;
    } else if (!unguarded.equals(record)) {
      doubt(
          RecordFormat.CSV,
          "a cell begins with an apostrophe that a dump may have added",
          "to remove it, use commas and begin the file with the line " + CsvCells.DUMP_HEADER);
    }
    return record;
  }

  /** After a stray quote, the parser would take the rest of the file into one field. */
  private final class BoundedRows extends ProxyReader {
    BoundedRows(InputStream in) {
      super(new InputStreamReader(in, ISO_8859_1));
    }

    @Override
    protected void afterRead(int count) {
      rowBytes += count;
      if (rowBytes > LineReader.MAX_LINE_BYTES) {
        throw new UsageException(
            "the row is longer than %s bytes; look for an unclosed quote"
                .formatted(LineReader.MAX_LINE_BYTES));
      }
    }
  }
}
