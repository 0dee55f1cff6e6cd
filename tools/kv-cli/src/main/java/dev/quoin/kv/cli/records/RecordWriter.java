package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cli.command.JsonOutput;
import dev.quoin.kv.cli.command.TextInput;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;

/** Writes records in a format that {@link RecordReader} can read. Not thread-safe. */
final class RecordWriter {
  private final OutputStream out;
  private final RecordFormat format;
  private final boolean isFormatChosen;
  private final @Nullable JsonGenerator json;
  private final HeaderPlace header = new HeaderPlace();
  private final StringBuilder row = new StringBuilder();
  private boolean begun;
  private boolean carriageReturnMarked;

  /**
   * Creates a writer.
   *
   * @param isFormatChosen whether the user has named the format, and so accepts that only JSON
   *     keeps expiries, and that CSV may hold bytes that are not text
   */
  RecordWriter(OutputStream out, RecordFormat format, boolean isFormatChosen) throws IOException {
    this.out = out;
    this.format = format;
    this.isFormatChosen = isFormatChosen;
    this.json = format == RecordFormat.JSON ? JsonOutput.generator(out) : null;
    if (format == RecordFormat.CSV) {
      // Without a header, the reader could mistake a record for one, or guess another separator.
      raw(Bytes.utf8(CsvCells.DUMP_HEADER + "\n"));
    }
  }

  /**
   * Writes one record.
   *
   * @throws UsageException if the format cannot represent the record, in which case nothing is
   *     written
   */
  void write(FileRecord record) throws IOException {
    if (json != null) {
      try {
        writeJson(json, record);
      } catch (JacksonIOException e) {
        throw e.getCause();
      }
    } else if (record.expires() && !isFormatChosen) {
      throw refusal(record, "the entry expires");
    } else if (format == RecordFormat.CSV) {
      writeCsv(record);
    } else {
      writeTsv(record);
    }
    out.write('\n');
  }

  private static void writeJson(JsonGenerator json, FileRecord record) {
    json.writeStartObject();
    JsonOutput.field(json, "key", record.key());
    JsonOutput.field(json, "value", record.value());
    if (record.expiry() instanceof Expiry.At at) {
      json.writeStringProperty(JsonRecords.EXPIRES, at.moment().toString());
    }
    json.writeEndObject();
    json.flush();
  }

  private void writeCsv(FileRecord record) throws IOException {
    if (!isFormatChosen && !record.isText()) {
      throw refusal(record, "the entry is not text");
    }
    row.setLength(0);
    CsvCells.print(record.key(), row);
    CsvCells.print(record.value(), row);
    out.write(row.toString().getBytes(ISO_8859_1));
  }

  private void writeTsv(FileRecord record) throws IOException {
    reject(record, record.key(), '\t', "the key contains a tab");
    reject(record, record.key(), '\n', "the key contains a line feed");
    reject(record, record.value(), '\n', "the value contains a line feed");
    writeMarker(record);
    raw(record.key());
    out.write('\t');
    raw(record.value());
  }

  /**
   * Writes an empty line before a record that would be mistaken for a byte-order mark or a header,
   * and before the first value that ends in a carriage return (see {@link LineEndings}).
   */
  private void writeMarker(FileRecord record) throws IOException {
    Bytes value = record.value();
    boolean looksLikeBom = !begun && TextInput.startsWithMark(record.key());
    boolean looksLikeHeader = header.isTakenBy(record);
    boolean endsInCarriageReturn =
        !carriageReturnMarked && !value.isEmpty() && value.byteAt(value.length() - 1) == '\r';
    if (looksLikeBom || looksLikeHeader || endsInCarriageReturn) {
      out.write('\n');
    }
    begun = true;
    carriageReturnMarked |= endsInCarriageReturn;
  }

  private void raw(Bytes bytes) throws IOException {
    out.write(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  private void reject(FileRecord record, Bytes bytes, char forbidden, String reason) {
    for (int i = 0; i < bytes.length(); i++) {
      if (bytes.byteAt(i) == forbidden) {
        throw refusal(record, reason);
      }
    }
  }

  private UsageException refusal(FileRecord record, String reason) {
    return new UsageException(
        "key %s cannot be written as %s: %s; use --format json"
            .formatted(record.key(), format, reason));
  }
}
