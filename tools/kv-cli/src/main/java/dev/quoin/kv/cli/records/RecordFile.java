package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a file as {@code kv load} does, for commands that other modules contribute. */
public final class RecordFile {
  private RecordFile() {}

  /**
   * Passes each key and value to {@code records}, in file order, until it returns false.
   *
   * @param format tsv, csv or json, or null to choose by the file's extension
   * @throws UsageException with the line number, if a record is malformed or if {@code records}
   *     throws one
   */
  public static void read(
      Path file,
      @Nullable String format,
      BiPredicate<Bytes, Bytes> records,
      Consumer<String> warnings)
      throws IOException {
    RecordFormat chosen =
        format == null
            ? RecordFormat.ofExisting(file)
            : RecordFormat.valueOf(format.toUpperCase(Locale.ROOT));
    try (InputStream in = Files.newInputStream(file)) {
      RecordReader reader = RecordReader.of(in, chosen, format != null, warnings);
      for (FileRecord record = reader.next(); record != null; record = reader.next()) {
        try {
          if (!records.test(record.key(), record.value())) {
            break;
          }
        } catch (UsageException e) {
          throw reader.withLineNumber(e);
        }
      }
    }
  }
}
