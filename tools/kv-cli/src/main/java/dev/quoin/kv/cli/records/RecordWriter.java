package dev.quoin.kv.cli.records;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cli.command.JsonOutput;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.spi.internal.ByteOrderMark;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Writes one record per line, in a format that {@link RecordReader} can read. */
final class RecordWriter {
  private final OutputStream out;
  private final @Nullable JsonGenerator json;
  private final boolean isCsv;
  private final boolean isNamedCsv;
  private boolean begun;
  private boolean carriageReturnMarked;

  RecordWriter(OutputStream out, RecordFormat format) throws IOException {
    this(out, format, false);
  }

  /** Creates a writer. In a file that is named {@code .csv}, the reader looks for a header. */
  RecordWriter(OutputStream out, RecordFormat format, boolean isNamedCsv) throws IOException {
    this.out = out;
    this.isNamedCsv = isNamedCsv;
    this.json = format == RecordFormat.JSON ? JsonOutput.generator(out) : null;
    this.isCsv = format == RecordFormat.CSV;
    if (isCsv) {
      // Without a header, the reader could mistake a record for one, or guess another separator.
      raw(Bytes.utf8("key,value\n"));
    }
  }

  /**
   * Writes one record. Only JSON keeps the expiry.
   *
   * @throws UsageException if the format cannot represent the record, in which case nothing is
   *     written
   */
  void write(FileRecord record) throws IOException {
    Bytes key = record.key();
    Bytes value = record.value();
    if (json != null) {
      json.writeStartObject();
      JsonOutput.field(json, "key", key);
      JsonOutput.field(json, "value", value);
      if (record.expiry() instanceof Expiry.At at) {
        json.writeStringField(JsonRecords.EXPIRES, at.moment().toString());
      }
      json.writeEndObject();
      json.flush();
    } else if (isCsv) {
      csvField(key);
      out.write(',');
      csvField(value);
    } else {
      reject(key, key, '\t', "the key contains a tab");
      reject(key, key, '\n', "the key contains a line feed");
      reject(key, value, '\n', "the value contains a line feed");
      writeMarker(key, value);
      raw(key);
      out.write('\t');
      raw(value);
    }
    out.write('\n');
  }

  /**
   * Writes an empty line before a first record that would be mistaken for a byte-order mark, a
   * title or a header, and before the first value that ends in a carriage return (see {@link
   * LineEndings}).
   */
  private void writeMarker(Bytes key, Bytes value) throws IOException {
    boolean looksLikeBom = !begun && ByteOrderMark.of(key.toByteArray()) != ByteOrderMark.NONE;
    boolean looksLikePreamble =
        !begun
            && isNamedCsv
            && CsvPreamble.mayStartWith(key.concat(Bytes.utf8("\t")).concat(value));
    boolean endsInCarriageReturn =
        !carriageReturnMarked && !value.isEmpty() && value.byteAt(value.length() - 1) == '\r';
    if (looksLikeBom || looksLikePreamble || endsInCarriageReturn) {
      out.write('\n');
    }
    begun = true;
    carriageReturnMarked |= endsInCarriageReturn;
  }

  /** Writes a field as in RFC 4180. It is also quoted if a reader might trim or split it. */
  private void csvField(Bytes field) throws IOException {
    boolean isQuoted =
        !field.isEmpty() && (field.byteAt(0) == ' ' || field.byteAt(field.length() - 1) == ' ');
    for (int i = 0; i < field.length() && !isQuoted; i++) {
      isQuoted = ",;\"\t\r\n".indexOf(field.byteAt(i)) >= 0;
    }
    if (!isQuoted) {
      raw(field);
      return;
    }
    out.write('"');
    int start = 0;
    for (int i = 0; i < field.length(); i++) {
      if (field.byteAt(i) == '"') {
        // The quote ends this part and starts the next, which doubles it.
        raw(field.slice(start, i + 1));
        start = i;
      }
    }
    raw(field.slice(start, field.length()));
    out.write('"');
  }

  private void raw(Bytes bytes) throws IOException {
    out.write(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  private static void reject(Bytes key, Bytes bytes, char forbidden, String reason) {
    for (int i = 0; i < bytes.length(); i++) {
      if (bytes.byteAt(i) == forbidden) {
        throw new UsageException(
            "key %s cannot be written as TSV: %s; use --format json".formatted(key, reason));
      }
    }
  }
}
