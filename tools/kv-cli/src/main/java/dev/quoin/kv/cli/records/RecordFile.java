package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a file as {@code kv load} does, for commands that other modules contribute. */
public final class RecordFile {
  /** Receives the records of a file. */
  public interface Sink {
    /** Returns whether to continue. */
    boolean accept(Bytes key, Bytes value, boolean expires);
  }

  private RecordFile() {}

  /**
   * Passes each key and value to {@code records}, in file order, until it returns false.
   *
   * @param format tsv, csv or json, or null to choose by the file's extension
   * @throws UsageException with the line number, if a record is malformed or if {@code records}
   *     throws one
   */
  public static void read(
      Path file, @Nullable String format, Sink records, Consumer<String> warnings)
      throws IOException {
    RecordFormat chosen =
        format == null
            ? RecordFormat.ofExisting(file)
            : RecordFormat.valueOf(format.toUpperCase(Locale.ROOT));
    try (InputStream in = Files.newInputStream(file)) {
      RecordReader reader = RecordReader.of(in, chosen, format != null, warnings);
      for (FileRecord record = reader.next(); record != null; record = reader.next()) {
        try {
          if (!records.accept(record.key(), record.value(), record.expires())) {
            break;
          }
        } catch (UsageException e) {
          throw reader.withLineNumber(e);
        }
      }
    }
  }
}
