package dev.quoin.kv.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.UnsafeBytes;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Writes records one a line, in the form in which {@link RecordReader} reads them. */
final class RecordWriter {
  private final OutputStream out;
  private final @Nullable JsonGenerator json;
  private boolean begun;
  private boolean returnsDeclared;

  RecordWriter(OutputStream out, RecordForm form) throws IOException {
    if (form == RecordForm.CSV) {
      throw new UsageException("--format: csv (expected: tsv or json; CSV can only be loaded)");
    }
    this.out = out;
    this.json = form == RecordForm.JSON ? JsonRecords.generator(out) : null;
  }

  /**
   * Writes one record. TSV has no expiry.
   *
   * @throws UsageException if the form has no way to say it; nothing is then written
   */
  void write(FileRecord record) throws IOException {
    Bytes key = record.key();
    Bytes value = record.value();
    if (json != null) {
      json.writeStartObject();
      JsonRecords.field(json, "key", key);
      JsonRecords.field(json, "value", value);
      if (record.expiry() instanceof Expiry.At at) {
        json.writeStringField(JsonRecords.EXPIRES, at.moment().toString());
      }
      json.writeEndObject();
      json.flush();
    } else {
      refuse(key, key, '\t', "a tab in the key");
      refuse(key, key, '\n', "a line feed in the key");
      refuse(key, value, '\n', "a line feed in the value");
      declare(key, value);
      raw(key);
      out.write('\t');
      raw(value);
    }
    out.write('\n');
  }

  /** Writes an empty line before what would else be taken for a file's mark or a line's end. */
  private void declare(Bytes key, Bytes value) throws IOException {
    boolean marked = !begun && TextInput.markLength(key.toByteArray()) > 0;
    boolean returns =
        !returnsDeclared && !value.isEmpty() && value.byteAt(value.length() - 1) == '\r';
    if (marked || returns) {
      out.write('\n');
    }
    begun = true;
    returnsDeclared |= returns;
  }

  private void raw(Bytes bytes) throws IOException {
    out.write(UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  private static void refuse(Bytes key, Bytes bytes, char forbidden, String what) {
    for (int i = 0; i < bytes.length(); i++) {
      if (bytes.byteAt(i) == forbidden) {
        throw new UsageException(
            "key %s cannot be written as TSV: %s; use --format json".formatted(key, what));
      }
    }
  }
}
