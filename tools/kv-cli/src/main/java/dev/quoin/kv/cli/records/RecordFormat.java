package dev.quoin.kv.cli.records;

import dev.quoin.kv.cli.command.LineReader;
import dev.quoin.kv.cli.command.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The format of a record file, selected by {@code --format} or by the file extension. */
enum RecordFormat {
  /** One {@code key<TAB>value} record per line, as raw bytes. */
  TSV,
  /** One JSON object per line, with the fields {@code key} and {@code value}. */
  JSON,
  /** {@code key,value} as in RFC 4180. */
  CSV;

  /**
   * Detects the format of a file to load. A {@code .csv} file whose first non-empty line contains a
   * tab is read as TSV, because {@code kv dump} writes TSV to such files by default. The exception
   * is a file with a tab-separated header, unless it starts with an empty line.
   */
  static RecordFormat ofExisting(Path file) throws IOException {
    if (!isNamedCsv(file) || !Files.isRegularFile(file)) {
      return of(file);
    }
    return startsWithTsv(file) && !hasTabSeparatedHeader(file) ? TSV : CSV;
  }

  static boolean isNamedCsv(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".csv");
  }

  private static boolean hasTabSeparatedHeader(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] head = CsvPreamble.readHead(TextInput.utf8(in));
      return CsvPreamble.of(head).separator() == '\t' && head[0] != '\n';
    }
  }

  private static boolean startsWithTsv(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      LineReader lines = new LineReader(TextInput.utf8(in));
      int length = lines.next();
      while (length == 0) {
        length = lines.next();
      }
      String first = new String(lines.line(), 0, Math.max(0, length), StandardCharsets.ISO_8859_1);
      return first.contains("\t") && !CsvRecords.SEPARATOR_LINE.matcher(first).matches();
    }
  }

  /** Returns JSON for a file with a JSON extension, and TSV for any other file. */
  static RecordFormat of(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return name.endsWith(".json") || name.endsWith(".jsonl") || name.endsWith(".ndjson")
        ? JSON
        : TSV;
  }
}
