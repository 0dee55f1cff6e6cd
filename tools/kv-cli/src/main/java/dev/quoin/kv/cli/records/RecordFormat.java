package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.cli.command.TextInput;
import java.io.IOException;
import java.io.InputStream;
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

  /** Returns the format that a file's extension names, or else TSV. */
  static RecordFormat of(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    if (name.endsWith(".csv")) {
      return CSV;
    }
    return name.endsWith(".json") || name.endsWith(".jsonl") || name.endsWith(".ndjson")
        ? JSON
        : TSV;
  }

  /**
   * Returns the format of a file to load. The dumps of earlier releases hold TSV even if they are
   * named {@code .csv}. Their first line has a tab, and an empty line precedes it if they resemble
   * a table with a header.
   */
  static RecordFormat ofExisting(Path file) throws IOException {
    if (of(file) != CSV || !Files.isRegularFile(file)) {
      return of(file);
    }
    String head;
    try (InputStream in = Files.newInputStream(file)) {
      head = new String(TextInput.utf8(in).readNBytes(CsvLayout.MAX_HEAD_BYTES), ISO_8859_1);
    }
    boolean startsWithTsv =
        head.matches("(?s)\n*+[^\n\t]*+\t.*")
            && !CsvLayout.SEPARATOR_LINE.matcher(head).lookingAt();
    return startsWithTsv
            && (head.startsWith("\n")
                || !CsvLayout.of(head).format().getDelimiterString().equals("\t"))
        ? TSV
        : CSV;
  }
}
