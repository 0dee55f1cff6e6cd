package dev.quoin.kv.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** How records stand in a file, as chosen by {@code --format} or by the file's name. */
enum RecordForm {
  /** {@code key<TAB>value}, as bytes, one record a line. */
  TSV,
  /** One JSON object a line, with {@code key} and {@code value}. */
  JSON,
  /** {@code key,value} as in RFC 4180. Only read, not written. */
  CSV;

  /** Returns the form of a file to load. One named .csv may be a dump, which has tabs. */
  static RecordForm ofExisting(Path file) throws IOException {
    if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".csv") || !Files.isRegularFile(file)) {
      return of(file);
    }
    try (InputStream in = Files.newInputStream(file)) {
      LineReader lines = new LineReader(TextInput.utf8(in));
      int length = lines.next();
      while (length == 0) {
        length = lines.next();
      }
      return new String(lines.line(), 0, Math.max(0, length), StandardCharsets.ISO_8859_1)
              .contains("\t")
          ? TSV
          : CSV;
    }
  }

  /** Returns the form that a file's name stands for. */
  static RecordForm of(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return name.endsWith(".json") || name.endsWith(".jsonl") || name.endsWith(".ndjson")
        ? JSON
        : TSV;
  }
}
